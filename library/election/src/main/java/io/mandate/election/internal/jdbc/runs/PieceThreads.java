package io.mandate.election.internal.jdbc.runs;

import io.mandate.election.internal.jdbc.fence.operations.OperationNumbers;
import io.mandate.election.internal.run.RunContext;
import io.mandate.election.internal.threads.RunPool;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/** Runs the same work on several threads, each of which counts as a run's own, with its own transactions. */
final class PieceThreads {
    /** The most threads. They leave some lanes to the inner transactions of their pieces. */
    static final int COUNT_MAX = 12;

    private final RunFence ofRun;
    private final OperationNumbers numbers = new OperationNumbers();
    private final RunContext context = RunContext.current();
    private final Map<String, String> logged = Objects.requireNonNullElse(MDC.getCopyOfContextMap(), Map.of());
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    /** Creates the threads of the run whose own thread this is. */
    PieceThreads(RunFence ofRun) {
        this.ofRun = ofRun;
    }

    /** Whether the work of a thread has thrown, so that the others should return. */
    boolean hasFailed() {
        return failure.get() != null;
    }

    /** Waits for all threads, passes interruptions on to them, and throws what the first of them has thrown. */
    void run(int count, Consumer<RunFence> work) {
        List<Thread> threads = IntStream.range(0, count)
                .mapToObj(index -> Thread.ofVirtual()
                        .name(Thread.currentThread().getName() + "-" + index)
                        .start(() -> workInPool(work)))
                .toList();
        boolean isInterrupted = false;
        for (Thread thread : threads) {
            while (thread.isAlive()) {
                try {
                    thread.join();
                } catch (InterruptedException passedOn) {
                    isInterrupted = true;
                    threads.forEach(Thread::interrupt);
                }
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
        switch (failure.get()) {
            case null -> {}
            case Error error -> throw error;
            case RuntimeException unchecked -> throw unchecked;
            case Throwable other -> throw new IllegalStateException(other);
        }
    }

    /** A pool of its own lets the guard know the threads of a piece's parallel streams. */
    private void workInPool(Consumer<RunFence> work) {
        try {
            MDC.setContextMap(logged);
            RunPool.run(() -> context.call(() -> {
                RunFence own = new RunFence(ofRun, numbers);
                try (var _ = RunThread.enterAsOwnThread(own, RunBorrowing::connect)) {
                    work.accept(own);
                    return own;
                } finally {
                    own.end();
                }
            }));
        } catch (Throwable thrown) {
            failure.compareAndSet(null, thrown);
        }
    }
}
