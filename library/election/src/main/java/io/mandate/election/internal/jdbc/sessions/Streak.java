package io.mandate.election.internal.jdbc.sessions;

import io.mandate.election.internal.jdbc.pools.Pools;
import io.mandate.election.internal.run.KeptConnection;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Borrowings of one thread that follow each other so closely that they share one connection and its mark. Each then
 * only tests the mark, which is cheaper than setting and removing it. For the fence, a streak is one long borrowing.
 */
final class Streak extends KeptConnection {
    /** A streak begins if a job borrows again within this time. Other jobs leave no connection out of the pool. */
    static final long GAP_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(5);

    /** After this time the pool gets its connection back, so that its own rules apply, and the fence is read again. */
    private static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

    /** HikariCP gives the test of an idle connection as long by default. */
    private static final int CLOSE_MILLIS_MAX = 5_000;

    final Borrowing borrowing;
    final Protection protection;
    private final TermSessions guard;
    private final long endNanos = System.nanoTime() + NANOS_MAX;

    Streak(TermSessions guard, Borrowing borrowing, Protection protection) {
        super(borrowing.source());
        this.guard = guard;
        this.borrowing = borrowing;
        this.protection = protection;
        CompletableFuture.delayedExecutor(NANOS_MAX, TimeUnit.NANOSECONDS, Runnable::run)
                .execute(this::giveBackOnNewThread);
    }

    /** Whether a borrowing may begin a streak: a wrapper or a subclass of the pool could choose a tenant for each. */
    static boolean mayBegin(List<TermSessions> guards, Borrowing borrowing) {
        return guards.size() == 1
                && !borrowing.isShared()
                && guards.getFirst().hasJustClosed()
                && Pools.isPlainHikari(borrowing.source(), borrowing.connection());
    }

    /** Returns the streak that this borrowing continues, or null. */
    static @Nullable Streak resume(List<TermSessions> guards, DataSource source) {
        return ofThisThread() instanceof Streak kept
                        && kept.source == source
                        && guards.equals(List.of(kept.guard))
                        && kept.lasts()
                        && kept.take()
                ? kept
                : null;
    }

    static void endAllOf(TermSessions guard) {
        giveBackIf(kept -> kept instanceof Streak streak && streak.guard == guard);
    }

    private boolean lasts() {
        return System.nanoTime() - endNanos < 0
                && !guard.isLifted()
                && !guard.term.remaining().isZero();
    }

    /** Ends a borrowing. The time is tested last, because the timer does nothing to a connection that is not kept. */
    void pause() {
        protection.requireTest();
        keep();
        if (!lasts()) {
            giveBack();
        }
    }

    @Override
    protected void close() {
        try (Connection connection = borrowing.connection()) {
            try {
                // The pool resets the timeout.
                connection.setNetworkTimeout(Runnable::run, CLOSE_MILLIS_MAX);
            } finally {
                protection.release(false);
            }
        } catch (SQLException | RuntimeException failure) {
            MarkedSession.logFailure(failure);
        }
    }
}
