package io.mandate.spring.boot.internal.calls;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Replaces Spring's exception about a failed rollback with the guard's own exception, when a new leader has terminated
 * the stale leader's database session. The guard's transaction synchronization sees the failure first, but Spring
 * swallows its exceptions. So the synchronization leaves a check in a thread-local here, and the transaction manager's
 * listener runs that check.
 */
public final class LostSessions {
    private static final ThreadLocal<@Nullable Consumer<Exception>> VERDICT = new ThreadLocal<>();

    private LostSessions() {}

    /** Registers a check that throws if a successor has terminated the transaction that this thread is completing. */
    public static void suspect(Consumer<Exception> verdict) {
        VERDICT.set(verdict);
    }

    /**
     * Removes the registered check, and runs it if the transaction's rollback has failed.
     *
     * @param failure the exception of the failed rollback, or null after any other outcome
     */
    public static void completed(@Nullable Throwable failure) {
        Consumer<Exception> verdict = VERDICT.get();
        VERDICT.remove();
        if (verdict != null && failure instanceof Exception ofRollback) {
            verdict.accept(ofRollback);
        }
    }
}
