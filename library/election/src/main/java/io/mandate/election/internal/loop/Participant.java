package io.mandate.election.internal.loop;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A candidate, a member of a workload or a router, which its runtime closes.
 *
 * @param name for messages: {@code election billing}
 * @param leavesAtShutdown whether the runtime closes it also when the JVM shuts down
 * @param close leaves for good, and completes when it has left; repeated calls change nothing
 * @param requireOtherThread fails if work of this participant calls it, because that would wait for itself; gets the
 *     name of the waiting call
 */
public record Participant(
        String name,
        boolean leavesAtShutdown,
        Supplier<CompletableFuture<Void>> close,
        Consumer<String> requireOtherThread) {

    CompletableFuture<Void> closeAsync() {
        return close.get();
    }
}
