package io.mandate.election.job;

import io.mandate.election.RunWork;
import io.mandate.election.Term;
import io.mandate.election.guard.GuardException;
import io.mandate.election.internal.jdbc.fence.JdbcGuardOptions;
import io.mandate.election.internal.jdbc.fence.marks.SessionFence;
import io.mandate.election.internal.jdbc.fence.marks.SessionFence.Settings;
import io.mandate.election.internal.jdbc.sql.SqlName;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Guards a job as it is: nothing changes for the job, except that a replaced leader commits nothing.
 *
 * <pre>{@code
 * WatchedDataSource watched = JdbcJob.watch(pool);     // use it throughout the application
 * election.schedule(schedule).startRuns(SessionGuard.on(watched).around(run -> cleanUp(watched)));
 * }</pre>
 *
 * <p>While its leader leads, the job gets no transaction, no retry and no refusal. Once a later term of the election
 * has used a database under this guard, the job can commit nothing there. Its open sessions are ended, and further
 * connections fail with an {@link SQLException} of the SQLState {@code MN001}. A run that is cut off stays half done;
 * for work that must count exactly once, use {@link JdbcJob}.
 *
 * <p>The guard covers the connections that the job borrows from any {@linkplain JdbcJob#watch watched} data source,
 * except within {@link Unguarded#run}. It marks their sessions, so it needs PostgreSQL, MySQL, MariaDB or H2 with one
 * primary, and no proxy that shares sessions among clients. Each database or schema gets the guard's tables at its
 * first use. This class is immutable and thread-safe.
 *
 * @since 0.1
 */
public final class SessionGuard {
    private final Settings settings;

    private SessionGuard(Settings settings) {
        this.settings = settings;
    }

    /**
     * Returns a guard with the default settings, after it has checked that these data sources can be guarded. A data
     * source that does not answer now, or is not named here, is checked when a job first uses it.
     *
     * @throws GuardException with the reason and the remedies, if one of them cannot be guarded
     */
    public static SessionGuard on(WatchedDataSource... dataSources) {
        for (WatchedDataSource dataSource : dataSources) {
            try {
                SessionFence.check(dataSource.unwatched()::getConnection);
            } catch (SQLFeatureNotSupportedException reason) {
                throw new GuardException(TermSessions.unfit(reason), reason);
            } catch (SQLException | RuntimeException checkedAtFirstUse) {
                // Leave the check to the first use: the database may be down, or a routing source have no tenant yet.
            }
        }
        return new SessionGuard(new Settings(null, JdbcGuardOptions.LOCK_TIMEOUT_DEFAULT, true, true));
    }

    /**
     * Returns a guard whose tables are in this {@linkplain io.mandate.election.guard.jdbc.JdbcGuardBuilder#schema
     * schema} of every database. By default they are in the schema that a connection has at its first statement.
     */
    public SessionGuard schema(String name) {
        return new SessionGuard(new Settings(
                SqlName.parse("schema", name), settings.timeout(), settings.endsSessions(), settings.createsTables()));
    }

    /**
     * Returns a guard with this limit on how long a new leader waits for the sessions of its predecessor. After the
     * timeout, the new leader's connection fails.
     *
     * @param timeout whole seconds from 1 s to one hour; the default is 10 s
     */
    public SessionGuard lockTimeout(Duration timeout) {
        return new SessionGuard(
                new Settings(settings.schema(), timeout, settings.endsSessions(), settings.createsTables()));
    }

    /**
     * Returns a guard whose new leader ends the sessions of its predecessor after 50 ms (true, the default), or only
     * waits for them (false).
     */
    public SessionGuard endStaleSessions(boolean end) {
        return new SessionGuard(new Settings(settings.schema(), settings.timeout(), end, settings.createsTables()));
    }

    /** Returns a guard that creates missing tables (true, the default), or leaves that to a migration (false). */
    public SessionGuard createTables(boolean create) {
        return new SessionGuard(new Settings(settings.schema(), settings.timeout(), settings.endsSessions(), create));
    }

    /** Returns work for a schedule, which runs the given work under this guard. */
    public RunWork around(RunWork work) {
        Objects.requireNonNull(work, "work");
        return run -> call(run.term(), () -> {
            work.run(run);
            return run;
        });
    }

    /**
     * Runs work on this thread under this guard. Tasks that the work {@linkplain #handOver hands over} stay guarded
     * after it has returned. Calls may be nested, and the work is then guarded under each of the terms. Within a run of
     * a {@link JdbcJob}, which has its own fence, the work is just called.
     */
    public <T extends @Nullable Object> T call(Term term, Callable<T> work) throws Exception {
        return TermSessions.call(term, settings, false, work);
    }

    /**
     * As {@link #call}, for a lock that is released when the work returns. If the lock is still held at that time, its
     * holder was not replaced. Tasks that were handed over and are still running then go on without the guard, so that
     * the next holder does not end their sessions.
     */
    public <T extends @Nullable Object> T callWithinLock(Term term, Callable<T> work) throws Exception {
        return TermSessions.call(term, settings, true, work);
    }

    /**
     * Returns a task that runs on any thread under the guards of this thread. Call it where a job gives a task to an
     * executor. Without a guard, or within {@link Unguarded#run}, it returns the task itself.
     */
    public static <T extends @Nullable Object> Callable<T> handOver(Callable<T> task) {
        return TermSessions.handOver(task);
    }

    /** Returns whether this thread works under a session guard, or in a run of a {@link JdbcJob}. */
    public static boolean isActive() {
        return TermSessions.isActive() || RunThread.ownRun() != null;
    }
}
