package io.mandate.server.etcd.call;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.HistoryPage;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import io.mandate.server.raft.Replica;
import io.mandate.server.raft.ReplicationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drops the oldest history of a group that is full, in steps that each halve the revisions that are kept. Any member
 * may take a step, because the compaction goes through the log. Thread-safe.
 */
public final class OldHistory {
    private static final Logger LOG = LoggerFactory.getLogger(OldHistory.class);

    private static final long TRIM_PAUSE_MILLIS = 10;

    private final Replica replica;
    private final ScheduledExecutorService scheduler;
    private CompletableFuture<?> step = CompletableFuture.completedFuture(null);

    public OldHistory(Replica replica, ScheduledExecutorService scheduler) {
        this.replica = replica;
        this.scheduler = scheduler;
    }

    /** Returns how much further steps can free at most. A group with an alarm is left to its operator. */
    long bytes() {
        Keyspace keyspace = replica.keyspace();
        boolean hasSome = isTrimming(keyspace) || keyspace.compactedRevision() < keyspace.revision();
        return hasSome && keyspace.alarms().isEmpty() ? keyspace.sizeInQuotaBytes() - keyspace.sizeInUseBytes() : 0;
    }

    /** Takes a step, or joins the one that is under way. While the last compaction frees memory, a step only waits. */
    synchronized CompletableFuture<?> drop() {
        if (step.isDone()) {
            step = isTrimming(replica.keyspace()) ? pause() : compact();
        }
        return step;
    }

    private static boolean isTrimming(Keyspace keyspace) {
        return keyspace.trimmedRevision() < keyspace.compactedRevision();
    }

    private CompletableFuture<?> compact() {
        Keyspace keyspace = replica.keyspace();
        long latest = keyspace.revision();
        // A restored store has leapt over many revisions, which hold nothing.
        long first =
                keyspace.history(keyspace.compactedRevision() + 1, KeyRange.ALL, 1) instanceof HistoryPage.Events page
                        ? Math.min(latest, page.nextRevision() - 1)
                        : keyspace.compactedRevision();
        long revision = latest - (latest - first) / 2;
        return replica.propose(Request.of(new Command.Compact(revision))).thenAccept(outcome -> {
            if (!(outcome instanceof Outcome.Refused)) {
                LOG.info("auto-compaction revision={} cause=\"the store is full\"", revision);
            }
        });
    }

    private CompletableFuture<?> pause() {
        CompletableFuture<Boolean> over = new CompletableFuture<>();
        try {
            scheduler.schedule(() -> over.complete(true), TRIM_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closed) {
            over.completeExceptionally(ReplicationException.stopping());
        }
        return over;
    }
}
