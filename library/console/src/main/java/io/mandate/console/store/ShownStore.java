package io.mandate.console.store;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;

/**
 * Gives the console access to the store that it displays. The program that hosts the console implements it. Each method
 * throws a {@link StoreException} if it cannot reach the store.
 *
 * @apiNote For integrations.
 */
public interface ShownStore {
    /** Opens a connection to a Raft group of the store. Stores other than Mandate's own have only group 0. */
    LeaseStore open(int group);

    /** Releases a connection that {@link #open} has returned. */
    default void close(LeaseStore opened) {
        opened.close();
    }

    /** Opens the survey of a store that has leases of its own. */
    default Survey survey(LeaseStore opened, int group) {
        return new NamedSurvey(opened);
    }

    /** Returns the number of Raft groups among which the user may choose. */
    default int groups(LeaseStore opened) {
        return 1;
    }

    /** Returns the group to which the name of an election or workload is assigned. */
    default int homeOf(LeaseStore opened, String name) {
        return 0;
    }

    /** Returns the notice to show if a group has no keys for this name, or an empty string for no notice. */
    default String absenceOf(LeaseStore opened, int group, String name) {
        return "The store has no election or workload '" + name + "'.";
    }
}
