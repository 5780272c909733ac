package io.mandate.spring.boot.internal.calls;

import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.springframework.util.ReflectionUtils;

/** Makes the thread of a run wait for work that goes on elsewhere. */
public final class JobResults {
    private JobResults() {}

    /**
     * Waits for a job's result, and cancels it if this thread is interrupted. That happens when the term ends or the
     * job's time limit passes.
     */
    public static void await(Future<?> result) throws Exception {
        try {
            result.get();
        } catch (InterruptedException over) {
            result.cancel(true);
            throw over;
        } catch (ExecutionException failed) {
            ReflectionUtils.rethrowException(Objects.requireNonNull(failed.getCause()));
        }
    }
}
