package io.mandate.console.store;

import io.mandate.console.view.RunState;
import io.mandate.election.spi.KeyLayout;
import io.mandate.election.spi.StoredElections;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.records.EmulatedLeases;
import java.util.List;
import java.util.Optional;

/**
 * Asks a store whether the terms that have taken jobs still last. Methods block, and throw a {@link StoreException}.
 */
public final class Holders {
    private Holders() {}

    /** Of the run that the record of a job has as under way. */
    public static RunState stateOfRun(LeaseStore store, KeyLayout.Job job) {
        return Survey.await(store.read(job.key()))
                .map(record -> stateOf(store, job.holder(record.value())))
                .orElse(RunState.UNCONFIRMED);
    }

    /** Of a run that this term has begun. */
    public static RunState stateOf(LeaseStore store, KeyLayout.Holder term) {
        Optional<Entry> leader = Survey.await(StoredElections.leader(store, term.election()));
        if (leader.isEmpty()) {
            return RunState.CUT_OFF;
        }
        long token = leader.get().creation() + Survey.await(StoredElections.tokenOffset(store, term.election()));
        return RunState.of(term.token(), token, isConfirmed(store, leader.get()));
    }

    /** A store without leases of its own keeps the key of a dead leader until another candidate has outwaited it. */
    private static boolean isConfirmed(LeaseStore store, Entry leader) {
        return !(store instanceof EmulatedLeases emulated)
                || Survey.await(emulated.reader().leases(List.of(leader.leaseId()))).stream()
                        .anyMatch(RecordSurvey::isRecentByDate);
    }
}
