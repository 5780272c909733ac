package io.mandate.election.internal.shared.integration;

import io.mandate.election.Election;
import io.mandate.election.internal.elections.candidate.ElectionDriver;
import io.mandate.election.internal.elections.candidate.TaskDrain;
import io.mandate.election.internal.elections.candidate.TaskDrain.Prolonged;
import io.mandate.election.internal.elections.runtime.ElectionAccess;
import io.mandate.election.spi.FrameworkJobs;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The close of an election by a framework that waits for its own executors later in its shutdown. The terms are kept
 * while tasks that jobs have handed over under a session guard are unfinished: until the drain timeout has passed, and
 * the framework has given up on its executors too. This class is thread-safe.
 *
 * <p>Its futures may complete on the thread that renews leases, so wait for them, and attach no work to them.
 */
public final class ElectionShutdown {
    /** One candidate of the election, which has further ones for its spread jobs and partitions. */
    private record Part(TaskDrain tasks, Prolonged drain, CompletableFuture<Void> left) {}

    private final List<Part> parts;
    private final CompletableFuture<Void> closed;

    private ElectionShutdown(List<Part> parts, CompletableFuture<Void> closed) {
        this.parts = parts;
        this.closed = closed;
    }

    /**
     * Begins to close an election, as {@link Election#closeAsync} does.
     *
     * @param executorsStopped completes when the framework no longer waits for its executors
     */
    public static ElectionShutdown begin(Election election, CompletionStage<?> executorsStopped) {
        List<ElectionDriver> drivers = ElectionAccess.driversOf(election);
        List<Prolonged> drains = drivers.stream()
                .map(driver -> driver.candidate().taskDrain().prolong(executorsStopped))
                .toList();
        CompletableFuture<Void> closed = election.closeAsync();
        List<Part> parts = new ArrayList<>();
        for (int index = 0; index < drivers.size(); index++) {
            parts.add(new Part(
                    drivers.get(index).candidate().taskDrain(),
                    drains.get(index),
                    drivers.get(index).whenLeft()));
        }
        return new ElectionShutdown(parts, closed);
    }

    /**
     * Returns a future that completes when the election is closed, or all of its work has returned except tasks and
     * runs on the framework's threads.
     */
    public CompletableFuture<Void> runsReturned() {
        return closedOr(Prolonged::begun);
    }

    /**
     * Returns a future that completes when the election is closed, or only tasks outlast its drain timeout. It is
     * complete if {@linkplain FrameworkJobs a run on the framework's threads} goes on, because the framework has had
     * its own wait for that.
     */
    public CompletableFuture<Void> drained() {
        return parts.stream().anyMatch(part -> part.tasks.isLeftToFramework())
                ? CompletableFuture.completedFuture(null)
                : closedOr(Prolonged::overdue);
    }

    /** Returns a future that completes when the election is closed. */
    public CompletableFuture<Void> closed() {
        return closed.copy();
    }

    private CompletableFuture<Void> closedOr(Function<Prolonged, CompletableFuture<Boolean>> stage) {
        CompletableFuture<?>[] ofEach = parts.stream()
                .map(part -> CompletableFuture.anyOf(stage.apply(part.drain), part.left))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(ofEach)
                .thenCompose(all ->
                        parts.stream().anyMatch(part -> stage.apply(part.drain).isDone())
                                ? CompletableFuture.<Void>completedFuture(null)
                                : closed);
    }
}
