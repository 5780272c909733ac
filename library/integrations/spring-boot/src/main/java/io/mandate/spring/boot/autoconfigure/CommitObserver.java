package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.guard.jdbc.JdbcGuard;
import java.sql.SQLException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.SmartLifecycle;

/**
 * Asks PostgreSQL each second which transactions have committed. A fence then knows that another instance's last write
 * is older than the entities of its transaction, and does not reload those entities. The observer borrows its own
 * connection, so that the application's sessions get no further statement. It stops with the context, also for a
 * checkpoint. Thread-safe.
 */
final class CommitObserver implements SmartLifecycle, DisposableBean {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** The longest pause between queries. The pause doubles after each failed query. */
    private static final Duration PAUSE_MAX = Duration.ofMinutes(1);

    private enum Answer {
        OBSERVED,
        FAILED,
        UNSUPPORTED
    }

    /** Null until the application has asked for guards. */
    private @Nullable JdbcGuard guard;

    private @Nullable Thread thread;

    /** @param atOnce whether the first answer is awaited, so that it precedes the application's first request */
    void follow(JdbcGuard ofDatabase, boolean atOnce) {
        if (!atOnce || observe(ofDatabase) != Answer.UNSUPPORTED) {
            synchronized (this) {
                guard = ofDatabase;
                start();
            }
        }
    }

    @Override
    public synchronized void start() {
        JdbcGuard followed = guard;
        if (thread == null && followed != null) {
            thread = new Thread(() -> repeat(followed), "mandate-commits");
            thread.setDaemon(true);
            thread.start();
        }
    }

    @Override
    public synchronized void stop() {
        if (thread != null) {
            thread.interrupt();
            thread = null;
        }
    }

    @Override
    public synchronized boolean isRunning() {
        return thread != null;
    }

    @Override
    public void destroy() {
        stop();
    }

    private void repeat(JdbcGuard followed) {
        try {
            long pauseMillis = INTERVAL.toMillis();
            while (isOwnThread()) {
                Answer answer = observe(followed);
                if (answer == Answer.UNSUPPORTED) {
                    return;
                }
                pauseMillis =
                        answer == Answer.FAILED ? Math.min(2 * pauseMillis, PAUSE_MAX.toMillis()) : INTERVAL.toMillis();
                Thread.sleep(pauseMillis);
            }
        } catch (InterruptedException stopped) {
            // The thread ends.
        }
    }

    /** Whether this thread should go on. The interrupt alone is not enough, because a JDBC driver may swallow it. */
    private synchronized boolean isOwnThread() {
        return Thread.currentThread().equals(thread);
    }

    private static Answer observe(JdbcGuard followed) {
        try {
            return followed.observeCommits() ? Answer.OBSERVED : Answer.UNSUPPORTED;
        } catch (SQLException | RuntimeException failure) {
            // Fences then read entities again more often. The application's own statements report an outage.
            return Answer.FAILED;
        }
    }
}
