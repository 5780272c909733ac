package io.mandate.console.store;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;

/** The store that a console shows. Each method throws a {@link StoreException} if it cannot reach the store. */
public interface ShownStore {
    /** Opens a group of the store; any but Mandate's has only group 0. */
    LeaseStore open(int group);

    /** Gives back what {@link #open} has returned. */
    default void close(LeaseStore opened) {
        opened.close();
    }

    /** Opens the survey of a store that has leases of its own. */
    default Survey survey(LeaseStore opened, int group) {
        return new NamedSurvey(opened);
    }

    /** Among how many groups the page may choose. */
    default int groups(LeaseStore opened) {
        return 1;
    }

    /** The one of these groups that the name of an election or a workload stands for. */
    default int homeOf(LeaseStore opened, String name) {
        return 0;
    }

    /** Says that a group has nothing of this name; an empty text says nothing. */
    default String absenceOf(LeaseStore opened, int group, String name) {
        return "The store has no election or workload '" + name + "'.";
    }
}
