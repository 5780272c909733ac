package io.mandate.spring.boot.internal.calls;

import io.mandate.election.Run;
import io.mandate.election.RunWork;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The stream of one run of a reactive {@code @Scheduled} method. Spring's task only subscribes to it, and the run lasts
 * until it has ended. Thread-safe.
 */
public final class RunStream {
    private static final ScopedValue<RunStream> EXPECTED = ScopedValue.newInstance();

    private final AtomicReference<@Nullable CompletableFuture<Void>> end = new AtomicReference<>();

    /** Runs the work that subscribes. If that work is interrupted, the stream is cancelled. */
    public void subscribe(Run run, RunWork work) throws Exception {
        try {
            ScopedValue.where(EXPECTED, this).call(() -> {
                work.run(run);
                return run;
            });
        } finally {
            CompletableFuture<Void> stream = end.get();
            if (stream != null && Thread.currentThread().isInterrupted()) {
                stream.cancel(true);
            }
        }
    }

    /** Returns the future that a stream has to complete, if it is the first to which this thread's run subscribes. */
    static Optional<CompletableFuture<Void>> take() {
        CompletableFuture<Void> taken = new CompletableFuture<>();
        return EXPECTED.isBound() && EXPECTED.get().end.compareAndSet(null, taken)
                ? Optional.of(taken)
                : Optional.empty();
    }

    /** Waits for the stream, if the run has subscribed to one. An interruption cancels it. */
    public void await() throws Exception {
        CompletableFuture<Void> stream = end.get();
        if (stream != null) {
            JobResults.await(stream);
        }
    }
}
