package io.mandate.cli.election;

import io.mandate.election.store.LeaseStore;
import io.mandate.store.etcd.EtcdStore;
import org.jspecify.annotations.Nullable;

/** Finds the Raft group of an election, and explains in messages why the election may be in another group. */
final class Groups {
    private Groups() {}

    static int countOf(LeaseStore store) {
        return store instanceof EtcdStore etcd ? Math.max(1, etcd.groups()) : 1;
    }

    /** Returns the group to which the commands assign an election by default. */
    static int homeOf(LeaseStore store, String election) {
        return EtcdStore.groupOf(election, countOf(store));
    }

    /** Returns a sentence for messages that says which groups the election may be in, if the store has several. */
    static String whereElse(LeaseStore store, String election) {
        return "The commands and EtcdStore.connectFor put '" + election + "' into group " + homeOf(store, election)
                + ", and Stores.open into group 0 by default; --group selects one.";
    }

    /**
     * What to append to a message that says that something was not found; empty in a store with one group.
     *
     * @param chosen the value of {@code --group}; null if the group was derived from the name
     */
    static String afterAbsence(LeaseStore store, String election, @Nullable Integer chosen) {
        int groups = countOf(store);
        return groups == 1
                ? ""
                : ". Only group " + (chosen == null ? homeOf(store, election) : chosen) + " of its " + groups
                        + " groups was read. " + whereElse(store, election);
    }
}
