package io.mandate.election.internal.elections.candidate;

import io.mandate.election.ElectionMonitor;
import io.mandate.election.TermListener;
import io.mandate.election.internal.PartitionName;
import io.mandate.election.internal.elections.loop.RuntimeDriver;
import io.mandate.election.internal.elections.session.SessionOptions;
import io.mandate.election.internal.threads.UserCodeExecutor;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreGuarantees;
import java.time.Duration;

/**
 * Everything that is needed to open a candidate, as collected and validated by an {@code ElectionBuilder}: the store,
 * the lease and candidate options, the executor, the listener and the runtime.
 */
public record ElectionSettings(
        LeaseStore store,
        SessionOptions session,
        ElectionOptions options,
        UserCodeExecutor workers,
        TermListener listener,
        RuntimeDriver runtime,
        ElectionMonitor.Kind kind) {

    public ElectionSettings ofLock() {
        return new ElectionSettings(
                store, session, options.withoutHistory(), workers, listener, runtime, ElectionMonitor.Kind.LOCK);
    }

    /** Returns the settings with which a move holds an election: the highest priority, no history and no listener. */
    public ElectionSettings ofMove(LeaseStore in, String election) {
        return new ElectionSettings(
                in, sessionIn(in), options.ofMove(election), workers, new TermListener() {}, runtime, kind);
    }

    /** Returns these settings for another store, so that a lock can campaign in the other store of a move. */
    public ElectionSettings in(LeaseStore other) {
        return new ElectionSettings(other, sessionIn(other), options, workers, listener, runtime, kind);
    }

    /** Returns the lease settings for another store, with the TTL rounded up to a value that this store supports. */
    private SessionOptions sessionIn(LeaseStore other) {
        StoreGuarantees bounds = other.guarantees();
        long ttlMillis = Math.max(session.ttlMillis(), bounds.ttlMillisMin());
        ttlMillis += Math.floorMod(-ttlMillis, bounds.ttlMillisStep());
        return SessionOptions.of(Duration.ofMillis(ttlMillis), session.driftBound());
    }

    /**
     * Returns the settings of the same candidate in a spread job's election. They have no listener, because the
     * candidate's listener is only for the candidate's own election.
     */
    ElectionSettings ofJob(String election, int weight) {
        ElectionMonitor.Kind itsKind = PartitionName.of(election).count() > 1 ? ElectionMonitor.Kind.PARTITION : kind;
        return new ElectionSettings(
                store, session, options.ofJob(election, weight), workers, new TermListener() {}, runtime, itsKind);
    }
}
