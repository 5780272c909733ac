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
 * Finds out whether a job's unfinished run is still in progress, by asking the store whether the term that started the
 * run is still the election's current term. Methods block, and throw a {@link StoreException} if the store fails.
 *
 * @apiNote For integrations.
 */
public final class Holders {
    private Holders() {}

    /** Returns the state of the run that the job's record lists as in progress. */
    public static RunState stateOfRun(LeaseStore store, KeyLayout.Job job) {
        return Survey.await(store.read(job.key()))
                .map(record -> stateOf(store, job.holder(record.value())))
                .orElse(RunState.UNCONFIRMED);
    }

    /** Returns the state of a run that the given term has started. */
    public static RunState stateOf(LeaseStore store, KeyLayout.Holder term) {
        Optional<Entry> leader = Survey.await(StoredElections.leader(store, term.election()));
        if (leader.isEmpty()) {
            return RunState.CUT_OFF;
        }
        long token = leader.get().creation() + Survey.await(StoredElections.tokenOffset(store, term.election()));
        return RunState.of(term.token(), token, isConfirmed(store, leader.get()));
    }

    /**
     * Whether the leader's lease appears live, which for an emulated lease is judged by wall clocks. With emulated
     * leases, a dead leader's key stays until a rival removes it.
     */
    private static boolean isConfirmed(LeaseStore store, Entry leader) {
        return !(store instanceof EmulatedLeases emulated)
                || Survey.await(emulated.reader().leases(List.of(leader.leaseId()))).stream()
                        .anyMatch(RecordSurvey::isRecentByDate);
    }
}
