package io.mandate.server.comparison;

import io.mandate.server.raft.Replica;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link ReplicaComparison} of all groups of a node, on one thread. Thread-safe. */
public final class Comparisons implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Comparisons.class);

    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(
            1, new DefaultThreadFactory("replica-comparison", true), new ThreadPoolExecutor.DiscardPolicy());
    private final CompletableFuture<String> failure = new CompletableFuture<>();
    private final List<ReplicaComparison> groups;

    /**
     * Registers with the replicas, which must not be started yet.
     *
     * @param diverged stops this node, for the given reason
     */
    public Comparisons(List<? extends Replica> replicas, Consumer<String> diverged) {
        Executor executor = task -> thread.execute(() -> run(task));
        this.groups = IntStream.range(0, replicas.size())
                .mapToObj(group -> new ReplicaComparison(group, replicas.get(group), executor, diverged))
                .toList();
    }

    /** Begins the first comparisons. The replicas must have caught up. */
    public void start() {
        groups.forEach(ReplicaComparison::start);
        long nanos = ReplicaComparison.TICK.toNanos();
        thread.scheduleWithFixedDelay(
                () -> run(() -> groups.forEach(ReplicaComparison::tick)), nanos, nanos, TimeUnit.NANOSECONDS);
    }

    /**
     * Runs a task, and completes {@link #failure()} if it throws, because data that cannot even be hashed must not be
     * served.
     */
    private void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error bug) {
            LOG.error("comparison-failed", bug);
            failure.complete("comparing the replicas failed: " + bug);
        }
    }

    /** Completes with the reason if a comparison throws. */
    public CompletableFuture<String> failure() {
        return failure;
    }

    /** Does not interrupt the thread, which may be writing a file. */
    @Override
    public void close() {
        thread.getQueue().clear();
        thread.shutdown();
    }
}
