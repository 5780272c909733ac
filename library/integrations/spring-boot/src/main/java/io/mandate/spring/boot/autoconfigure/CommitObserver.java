package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.guard.jdbc.JdbcGuard;
import java.sql.SQLException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.SmartLifecycle;

/**
 * Asks PostgreSQL each second which transactions have committed. With that knowledge, a guarded transaction can tell
 * that another instance's last write had committed before the transaction loaded its JPA entities, and need not reload
 * them when it passes the fence. The observer borrows its own connection, so that the application's sessions get no
 * further statement. It stops with the context, including when the context stops for a JVM checkpoint. Thread-safe.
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

    /** The guard through which the database is queried; null until the application has asked for guards. */
    private @Nullable JdbcGuard guard;

    private @Nullable Thread thread;

    /**
     * Starts to observe the database of the given guard.
     *
     * @param atOnce true to run the first query on this thread, so that its answer precedes the application's first
     *     request; false to leave it to the observer's thread
     */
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
            // The observer was stopped, so let the thread end.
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
            // Do not report the failure: it only makes fences reload entities more often, and the application's own
            // statements reveal an outage.
            return Answer.FAILED;
        }
    }
}
