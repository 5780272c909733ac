package io.mandate.election.internal.candidate;

import io.mandate.election.ElectionMonitor;
import io.mandate.election.TermListener;
import io.mandate.election.internal.loop.RuntimeDriver;
import io.mandate.election.internal.session.SessionOptions;
import io.mandate.election.internal.work.UserCodeExecutor;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreGuarantees;
import java.time.Duration;

/** Everything that a builder described, validated. */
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

    /** The same candidate as it holds an election during a move: in any store, ahead of all others, and unrecorded. */
    public ElectionSettings ofMove(LeaseStore in, String election) {
        StoreGuarantees bounds = in.guarantees();
        long ttlMillis = Math.max(session.ttlMillis(), bounds.ttlMillisMin());
        ttlMillis += Math.floorMod(-ttlMillis, bounds.ttlMillisStep());
        return new ElectionSettings(
                in,
                SessionOptions.of(Duration.ofMillis(ttlMillis), session.driftBound()),
                options.ofMove(election),
                workers,
                new TermListener() {},
                runtime,
                kind);
    }

    /** The same candidate in the election of a job that is spread. Its listener is for its own election only. */
    ElectionSettings ofJob(String election, int weight) {
        return new ElectionSettings(
                store, session, options.ofJob(election, weight), workers, new TermListener() {}, runtime, kind);
    }
}
