package io.mandate.spring.boot.internal;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives an evicted leader the guard's verdict in place of Spring's exception about a failed rollback. A transaction's
 * fences learn of its end first, but only a listener of its manager may throw then, so the verdict is handed to that.
 */
public final class LostSessions {
    private static final ThreadLocal<@Nullable Consumer<Exception>> VERDICT = new ThreadLocal<>();

    private LostSessions() {}

    /** Takes a verdict that throws if a successor has ended the transaction that is completing on this thread. */
    public static void suspect(Consumer<Exception> verdict) {
        VERDICT.set(verdict);
    }

    /** Passes the verdict if a rollback has failed. The failure is null after any other end. */
    public static void completed(@Nullable Throwable failure) {
        Consumer<Exception> verdict = VERDICT.get();
        VERDICT.remove();
        if (verdict != null && failure instanceof Exception ofRollback) {
            verdict.accept(ofRollback);
        }
    }
}
