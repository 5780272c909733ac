package io.mandate.election.job;

import io.mandate.election.Run;
import io.mandate.election.RunWork;
import io.mandate.election.Term;
import io.mandate.election.guard.GuardException;
import io.mandate.election.internal.jdbc.fence.JdbcGuardOptions;
import io.mandate.election.internal.jdbc.runs.JobRunner;
import io.mandate.election.internal.jdbc.sessions.GuardedSessions;
import io.mandate.election.internal.jdbc.sessions.Logins;
import io.mandate.election.internal.jdbc.sessions.SessionFence;
import io.mandate.election.internal.jdbc.sessions.SessionFence.Settings;
import io.mandate.election.internal.jdbc.sessions.SessionOptions;
import io.mandate.election.internal.jdbc.sql.SqlName;
import io.mandate.election.internal.run.ExecutorCalls;
import io.mandate.election.internal.run.RunContext;
import io.mandate.election.internal.shared.CallerWarning;
import io.mandate.election.internal.shared.JobForm;
import io.mandate.election.spi.jdbc.SessionUse;
import io.mandate.election.spi.jdbc.TaskSubmission;
import io.mandate.election.spi.jdbc.ThreadScope;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Makes a job session-guarded: nothing changes for the job, except that a replaced leader commits nothing.
 *
 * <pre>{@code
 * WatchedDataSource watched = JdbcJob.watch(pool);     // use it throughout the application
 * election.schedule(schedule).startRuns(SessionGuard.on(watched).around(run -> cleanUp(watched)));
 * }</pre>
 *
 * <p>While its leader leads, the job gets no transaction, no retry and no refusal. Once a later term of the election
 * has used a database under this guard, the job can commit nothing there. Its open sessions are ended, and further
 * connections fail with an {@link SQLException} of the SQLState {@code MN001}. A run that is aborted stays half done;
 * for work that must count exactly once, use {@link JdbcJob}.
 *
 * <p>The guard covers the connections that the job borrows from any {@linkplain JdbcJob#watch watched} data source,
 * except within {@link Unguarded#run}. It also covers the threads that are born in the job, until it returns, or for
 * another minute if its term has ended. While a run is open, it covers the common fork-join pool on the data sources
 * that were named in {@link #on}, or on all if none was. It marks their sessions, so it needs PostgreSQL, MySQL,
 * MariaDB or H2 with one primary, and no proxy that shares sessions among clients. Each database or schema gets the
 * guard's tables at its first use. Where the database user cannot use those tables, the job can only read. This class
 * is immutable and thread-safe.
 *
 * @apiNote For applications with jobs.
 */
public final class SessionGuard {
    /** The SQLState with which {@link #on} refuses a proxy that shares sessions among its clients. */
    public static final String SHARED_SESSIONS = SessionFence.SHARED_SESSIONS;

    private static final CallerWarning NO_GUARD = new CallerWarning(
            SessionGuard.class,
            "task-not-guarded",
            "handOver was called on a thread without a session guard, so a job's write in this task can be doubled",
            "wrap each single task on the session-guarded job's own thread, and use an executor in place of a parallel"
                    + " stream; in an exactly-once job, write on the job's thread");

    private final Settings settings;

    private final Logins logins;
    private final BiConsumer<DataSource, SessionUse> observer;

    private SessionGuard(Settings settings, Logins logins, BiConsumer<DataSource, SessionUse> observer) {
        this.logins = logins;
        this.settings = settings;
        this.observer = observer;
        if (!settings.endsSessions()) {
            logins.spareStaleSessions();
        }
    }

    /**
     * Returns a guard with the default settings, after it has checked that these data sources can be guarded. A data
     * source that does not answer now, or is not named here, is checked when a job first uses it.
     *
     * <p>Name all data sources that have the same URL and different users, the one that writes first. That one then
     * passes the fence before the job reads as a user who cannot.
     *
     * @throws GuardException with the reason and the remedies, if one of them cannot be guarded. Its cause has the
     *     SQLState {@code 0A000} if the guard's statements fail on a connection that works
     */
    public static SessionGuard on(WatchedDataSource... dataSources) {
        SessionGuard guard = new SessionGuard(
                new Settings(null, JdbcGuardOptions.LOCK_TIMEOUT_DEFAULT, true, true),
                Logins.NONE,
                (source, use) -> {});
        for (WatchedDataSource dataSource : dataSources) {
            guard = guard.and(dataSource);
        }
        return guard;
    }

    /**
     * Returns this guard with one more data source, which is checked as in {@link #on}.
     *
     * @throws GuardException as {@link #on} does
     */
    public SessionGuard and(WatchedDataSource dataSource) {
        DataSource target = dataSource.unwatched();
        boolean isDown = false;
        try {
            SessionFence.check(target::getConnection);
        } catch (SQLFeatureNotSupportedException reason) {
            throw new GuardException(String.valueOf(reason.getMessage()), reason);
        } catch (SQLException | RuntimeException checkedAtFirstUse) {
            // Leave the check to the first use: the database may be down, or a routing source have no tenant yet.
            isDown = true;
        }
        return new SessionGuard(settings, logins.with(dataSource, isDown), observer);
    }

    /**
     * Makes sure that a database has the guard's tables, so that their lack does not fail each run. It creates them if
     * this guard may. A replica, and a database that does not answer, pass.
     *
     * @throws GuardException with the remedies, if the tables are missing
     */
    public void requireTables(WatchedDataSource dataSource) {
        requireTables(dataSource, true);
    }

    /**
     * As {@link #requireTables}, for a data source that jobs may never use. It creates no table, and throws only for a
     * user who writes and cannot create them.
     */
    public void requireTablesIfWritten(WatchedDataSource dataSource) {
        requireTables(dataSource, false);
    }

    private void requireTables(WatchedDataSource dataSource, boolean createsNow) {
        SessionFence.lackOfTables(dataSource.unwatched()::getConnection, settings, createsNow)
                .ifPresent(lack -> {
                    throw new GuardException(String.valueOf(lack.getMessage()), lack);
                });
    }

    /**
     * Returns a guard whose tables are in this {@linkplain io.mandate.election.guard.jdbc.JdbcGuardBuilder#schema
     * schema} of every database. By default they are in the schema that a connection has at its first statement.
     */
    public SessionGuard schema(String name) {
        return new SessionGuard(
                new Settings(
                        SqlName.parse("schema", name),
                        settings.timeout(),
                        settings.endsSessions(),
                        settings.createsTables()),
                logins,
                observer);
    }

    /**
     * Returns a guard with this limit on how long a new leader waits for the sessions of its predecessor. After the
     * timeout, the new leader's connection fails.
     *
     * @param timeout whole seconds from 1 s to one hour; the default is 10 s
     */
    public SessionGuard lockTimeout(Duration timeout) {
        return new SessionGuard(
                new Settings(settings.schema(), timeout, settings.endsSessions(), settings.createsTables()),
                logins,
                observer);
    }

    /**
     * Returns a guard whose new leader ends the sessions of its predecessor after 50 ms (true, the default), or only
     * waits for them (false). With false, a {@link JdbcJob} on one of this guard's watched data sources does not end
     * them either.
     */
    public SessionGuard endStaleSessions(boolean end) {
        return new SessionGuard(
                new Settings(settings.schema(), settings.timeout(), end, settings.createsTables()), logins, observer);
    }

    /** Returns a guard that creates missing tables (true, the default), or leaves that to a migration (false). */
    public SessionGuard createTables(boolean create) {
        return new SessionGuard(
                new Settings(settings.schema(), settings.timeout(), settings.endsSessions(), create), logins, observer);
    }

    /**
     * Returns a guard that tells an observer of each connection on which its work or a task sends statements. The
     * observer gets the target of the watched data source. It runs on the borrowing thread, and must not block or
     * throw.
     */
    public SessionGuard observedBy(BiConsumer<DataSource, SessionUse> observer) {
        return new SessionGuard(settings, logins, Objects.requireNonNull(observer, "observer"));
    }

    /** Returns work for a schedule, which runs the given work under this guard. */
    public RunWork around(RunWork work) {
        return new Guarded(this, Objects.requireNonNull(work, "work"));
    }

    private record Guarded(SessionGuard guard, RunWork work) implements RunWork, JobForm.Declared {
        @Override
        public JobForm form() {
            return JobForm.OWN_TRANSACTIONS;
        }

        @Override
        public void run(Run run) throws Exception {
            try (var _ = guard.enter(run.term());
                    var _ = GuardedSessions.coverCommonPool(run)) {
                try {
                    work.run(run);
                } catch (Exception failure) {
                    throw GuardedSessions.explained(run.term(), failure);
                }
            }
        }
    }

    /**
     * Runs work on this thread under this guard. Tasks that the work {@linkplain #handOver wraps} stay guarded after it
     * has returned. Calls may be nested, and the work is then guarded under each of the terms. Within a run of a
     * {@link JdbcJob}, which has its own fence, the work is just called.
     */
    public <T extends @Nullable Object> T call(Term term, Callable<T> work) throws Exception {
        try (var _ = enter(term)) {
            return work.call();
        }
    }

    /** As {@link #call}, for the work that this thread does until it closes the scope. */
    public ThreadScope enter(Term term) {
        return enter(term, false);
    }

    /**
     * As {@link #call}, for a lock that is released when the work returns. If the lock is still held at that time, its
     * holder was not replaced. Tasks that were handed over and are still running then go on without the guard, so that
     * the next holder does not end their sessions.
     *
     * <p>If the term belongs to a lock that expires, such as ShedLock's, and the previous holder's lock has run out,
     * the lock is extended in short steps while the work runs, up to ten times its length. Otherwise the holders of a
     * job that has outgrown its lock would end each other's runs for ever.
     */
    public <T extends @Nullable Object> T callWithinLock(Term term, Callable<T> work) throws Exception {
        try (var _ = enterWithinLock(term)) {
            return work.call();
        }
    }

    /** As {@link #callWithinLock}, for the work that this thread does until it closes the scope. */
    public ThreadScope enterWithinLock(Term term) {
        return enter(term, true);
    }

    /**
     * As {@link #enterWithinLock}, for an integration that sees a lock being taken and released, but not the work
     * between. Any thread may close the scope, and in any order.
     *
     * @param mayBeExtended whether the lock is certain to be released, so that it may be extended; it is asked on each
     *     thread that borrows a connection
     */
    public ThreadScope enterUntilUnlock(Term term, BooleanSupplier mayBeExtended) {
        return JobRunner.isRunning()
                ? ThreadScope.NONE
                : GuardedSessions.enterUntilUnlock(term, new SessionOptions(settings, logins, observer), mayBeExtended);
    }

    /** Ends {@link #enterUntilUnlock} for this thread alone, which goes on to other work although the lock is kept. */
    public static void leaveLock(Term term) {
        GuardedSessions.leave(term);
    }

    private ThreadScope enter(Term term, boolean isWithinLock) {
        return JobRunner.isRunning()
                ? ThreadScope.NONE
                : GuardedSessions.enter(term, new SessionOptions(settings, logins, observer), isWithinLock);
    }

    /**
     * Returns a task that runs on any thread under the guards of this thread. Use it for an executor whose threads are
     * older than the run. Call it on the job's own thread, and not within a parallel stream or a future's callback.
     *
     * <p>Within {@link Unguarded#run}, this method returns the task itself. It also does so on a thread without a
     * session guard, as in an exactly-once job, and then logs {@code task-not-guarded} once for each calling place.
     *
     * <p>A leader that hands over or leaves keeps its election until the task has returned, for at most the drain
     * timeout. A task that takes longer stays guarded, so it is refused once a successor has used the database.
     */
    public static <T extends @Nullable Object> Callable<T> handOver(Callable<T> task) {
        if (RunContext.current().sessions() == null && !Unguarded.isDeclared()) {
            NO_GUARD.log();
        }
        return handOver(task, TaskSubmission.undelayed(Duration.ZERO));
    }

    /**
     * As {@link #handOver(Callable)}, for an integration that knows more of the task and its executor. An integration
     * wraps the tasks of all threads, so a thread without a guard causes no warning.
     */
    public static <T extends @Nullable Object> Callable<T> handOver(Callable<T> task, TaskSubmission submission) {
        return RunContext.current().forTask(task, submission, false);
    }

    /**
     * Returns an executor that {@linkplain #handOver(Callable) wraps} each task which guarded work submits for one
     * execution. An exactly-once job refuses the writes of the tasks that it submits within its transaction. All other
     * tasks stay as they are, so the application may share the result.
     */
    public static Executor follow(Executor executor) {
        return ExecutorCalls.proxy(executor, Executor.class);
    }

    /** As {@link #follow(Executor)}. */
    public static ExecutorService follow(ExecutorService executor) {
        return ExecutorCalls.proxy(executor, ExecutorService.class);
    }

    /** As {@link #follow(Executor)}. A task that repeats gets no guard, because it outlives the run. */
    public static ScheduledExecutorService follow(ScheduledExecutorService executor) {
        return ExecutorCalls.proxy(executor, ScheduledExecutorService.class);
    }

    /** Returns whether this thread works under a session guard, or in a run of a {@link JdbcJob}. */
    public static boolean isActive() {
        return RunContext.current().sessions() != null || JobRunner.isRunning();
    }
}
