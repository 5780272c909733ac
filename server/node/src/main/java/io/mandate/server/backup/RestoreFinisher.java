package io.mandate.server.backup;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.RestorePlan;
import io.mandate.keyspace.api.RevisionClock;
import io.mandate.server.meter.Quoted;
import io.mandate.server.raft.Replica;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes a restore once the restored cluster runs, by proposing to each group the command that raises its revision.
 * The command carries a time: the current time for group 0, and that same time for the other groups, so that all derive
 * the same cluster id. Every member proposes it, and the first proposal takes effect. Thread-safe.
 *
 * <p>A restore ends all leases by default, and each may use up a revision. So the proposer first waits until the
 * {@link RevisionClock} has passed those revisions, which takes 10 s for a million leases.
 */
public final class RestoreFinisher {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreFinisher.class);

    /**
     * How often an implausible clock is checked again. It may be corrected at any time, or another member with a
     * correct clock may finish the restore.
     */
    private static final long CLOCK_RETRY_MILLIS = 1_000;

    private static final int RETRIES_PER_LINE = 30;
    private static final long GROUP_ZERO_RETRY_MILLIS = 20;

    private final List<? extends Replica> replicas;
    private final InstantSource clock;
    private final LongFunction<Executor> afterMillis;

    /**
     * Creates the finisher.
     *
     * @param afterMillis gives an executor that runs a task after so many milliseconds
     */
    public RestoreFinisher(List<? extends Replica> replicas, InstantSource clock, LongFunction<Executor> afterMillis) {
        this.replicas = replicas;
        this.clock = clock;
        this.afterMillis = afterMillis;
    }

    /**
     * Completes when the group's restore is finished, which is delayed while the system clock is implausible. Fails if
     * the proposal fails.
     */
    public CompletableFuture<Void> finish(int group) {
        CompletableFuture<Void> finished = new CompletableFuture<>();
        attempt(group, 0, finished);
        return finished;
    }

    private void attempt(int group, int retries, CompletableFuture<Void> finished) {
        Optional<RestorePlan> restorePlan = replicas.get(group).keyspace().restorePlan();
        Keyspace groupZero = replicas.get(0).keyspace();
        Instant now = clock.instant();
        if (restorePlan.isEmpty()) {
            finished.complete(null);
        } else if (restorePlan.get().origin() == null) {
            propose(group, ClockCheck.micros(now), finished);
        } else if (group > 0 && groupZero.isRestoring()) {
            afterMillis.apply(GROUP_ZERO_RETRY_MILLIS).execute(() -> attempt(group, 0, finished));
        } else if (group > 0) {
            propose(group, groupZero.revisionClock().restoredMicros(), finished);
        } else {
            Optional<String> objection = replicas.stream()
                    .flatMap(replica -> objection(replica.keyspace(), now).stream())
                    .findFirst();
            if (objection.isEmpty()) {
                afterMillis
                        .apply(millisToStayBehindClock())
                        .execute(() -> propose(0, ClockCheck.micros(now), finished));
                return;
            }
            if (retries == 0) {
                LOG.error("recovery-waits cause={}", Quoted.of(objection.get()));
            }
            afterMillis.apply(CLOCK_RETRY_MILLIS).execute(() -> attempt(0, (retries + 1) % RETRIES_PER_LINE, finished));
        }
    }

    private static Optional<String> objection(Keyspace keyspace, Instant now) {
        return keyspace.restorePlan()
                .flatMap(restorePlan ->
                        ClockCheck.objection(restorePlan, keyspace.revisionClock(), keyspace.revision(), now));
    }

    /**
     * Returns how long to wait so that the revision does not get ahead of the revision clock. Each lease that the
     * restore ends may use up a revision. The clock must have passed those revisions before the first fencing token is
     * issued, or a restore right after this one could repeat that token.
     */
    private long millisToStayBehindClock() {
        long leases = replicas.stream()
                .mapToLong(replica -> replica.keyspace().leaseCount())
                .max()
                .orElse(0);
        return leases * RevisionClock.MICROS_PER_REVISION / 1_000 + 1;
    }

    private void propose(int group, long micros, CompletableFuture<Void> finished) {
        replicas.get(group)
                .propose(Request.of(new Command.FinishRestore(micros)))
                .whenComplete((outcome, failure) -> {
                    if (failure == null) {
                        LOG.info("recovered group={} revision={}", group, outcome.revision());
                        finished.complete(null);
                    } else {
                        finished.completeExceptionally(failure);
                    }
                });
    }
}
