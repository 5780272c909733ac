package io.mandate.election.internal.elections.loop;

import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The registration of something that its runtime must close, such as a candidate, a member of a workload or a router.
 *
 * @param name the name for messages, such as {@code election billing}
 * @param leavesAtShutdown whether the runtime closes it also when the JVM shuts down
 * @param close closes the participant permanently, and returns a future that completes when it has left its elections;
 *     repeated calls change nothing
 * @param requireOtherThread throws if it is called from this participant's own work, where waiting for the close would
 *     deadlock; its argument names the blocking method for the message
 * @param interrupt interrupts the participant's work as a drain timeout does, and returns whether it has such work
 */
public record Participant(
        String name,
        boolean leavesAtShutdown,
        Supplier<CompletableFuture<Void>> close,
        Consumer<String> requireOtherThread,
        BooleanSupplier interrupt) {

    /** Registers a participant that runs no work of the application. */
    public Participant(
            String name,
            boolean leavesAtShutdown,
            Supplier<CompletableFuture<Void>> close,
            Consumer<String> requireOtherThread) {
        this(name, leavesAtShutdown, close, requireOtherThread, () -> false);
    }

    CompletableFuture<Void> closeAsync() {
        return close.get();
    }
}
