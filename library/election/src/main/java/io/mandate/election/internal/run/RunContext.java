package io.mandate.election.internal.run;

import io.mandate.election.Term;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.threads.RunPool;
import io.mandate.election.spi.jdbc.TaskSubmission;
import io.mandate.election.spi.jdbc.ThreadScope;
import java.sql.Connection;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * For which run or call a thread works. Immutable: work enters a changed context, and leaves it when it ends.
 *
 * <table>
 *   <caption>What other threads get of a context</caption>
 *   <tr><th>part</th><th>{@linkplain #forTask a task}</th><th>{@linkplain #resuming a coroutine}</th>
 *   <th>a stream of Reactor</th></tr>
 *   <tr><td>terms</td><td>no</td><td>yes</td><td>yes</td></tr>
 *   <tr><td>lasting work</td><td>with the session guard</td><td>yes</td><td>yes</td></tr>
 *   <tr><td>session guard</td><td>unless unguarded</td><td>yes</td><td>no</td></tr>
 *   <tr><td>transaction guard</td><td>if its executor is known to allow that</td><td>no</td><td>no</td></tr>
 *   <tr><td>unguarded</td><td>with the transaction guard</td><td>no</td><td>no</td></tr>
 * </table>
 *
 * <p>A thread keeps the parts that it does not get, because an executor may run a task on the thread that submits it.
 * The context is not inherited, because it would then mark the threads of a shared pool for good. {@link OtherThreads}
 * has what a new thread gets instead.
 *
 * @param sessions the session guard; null if there is none
 * @param ofRun the guard of an exactly-once run that this thread was given; see {@link #transactions}
 * @param isWatched false while a guard opens connections for itself, or forwards a call to a connection that it wraps
 * @param isUnguarded whether the work has declared that its writes leave the guards on purpose
 */
public record RunContext(
        Terms terms, @Nullable RunGuard sessions, @Nullable RunGuard ofRun, boolean isWatched, boolean isUnguarded) {
    private static final RunContext NONE = new RunContext(Terms.NONE, null, null, true, false);

    /** No scoped value, because a coroutine sets and restores it in two separate calls. */
    private static final ThreadLocal<@Nullable RunContext> CURRENT = new ThreadLocal<>();

    public static RunContext current() {
        return Objects.requireNonNullElse(CURRENT.get(), NONE);
    }

    /** Makes this the context of the current thread, until the scope is closed. */
    public ThreadScope enter() {
        RunContext before = CURRENT.get();
        CURRENT.set(this);
        OtherThreads.entered();
        return () -> CURRENT.set(before);
    }

    /** Makes a call in this context. */
    public <T extends @Nullable Object> T call(Callable<T> work) throws Exception {
        try (var _ = enter()) {
            return work.call();
        }
    }

    /**
     * Begins lasting work of a term on this thread. The candidate's later terms neither end nor refuse the sessions of
     * that work and of its tasks, until another candidate has used one of their databases.
     */
    public ThreadScope enterLasting(Term term, Lasting.Kind kind) {
        AtomicBoolean hasReturned = new AtomicBoolean();
        Runnable end = TermAccess.stateOf(term).lineage().beginLasting(term);
        return with(terms.withLastingCall(term, kind, hasReturned)).enter().andThen(() -> {
            hasReturned.set(true);
            end.run();
        });
    }

    /**
     * Returns the guard of the exactly-once run for which this thread works, as a thread of its parallel streams does.
     */
    public @Nullable RunGuard transactions() {
        if (!isWatched) {
            return null;
        }
        return ofRun == null && RunPool.ownerOfThisThread() instanceof RunGuard ofStream ? ofStream : ofRun;
    }

    /** Opens a connection of a watched data source. The guard of an exactly-once run comes before the session guard. */
    public Connection connect(DataSource source, Callable<Connection> open) throws Exception {
        RunGuard guard = transactions();
        if (guard == null) {
            guard = guardOutsideRun(source);
        }
        return guard == null ? open.call() : guard.connect(source, open);
    }

    /** Whether {@link #connect} would put a connection of this data source under the session guard alone. */
    public boolean guardsSessionsOf(DataSource source) {
        RunGuard guard = transactions() == null ? guardOutsideRun(source) : null;
        return guard != null && guard.marksSessions();
    }

    private @Nullable RunGuard guardOutsideRun(DataSource source) {
        if (isUnguarded) {
            return null;
        }
        return sessions == null && isWatched ? OtherThreads.guardOf(source) : sessions;
    }

    /** Returns a task that runs under this context's guards on whichever thread executes it. */
    public <T extends @Nullable Object> Callable<T> forTask(
            Callable<T> task, TaskSubmission submission, boolean withTransactions) {
        Callable<T> guarded = sessions == null || isUnguarded ? task : sessions.handOver(task, submission);
        RunGuard run = withTransactions ? transactions() : null;
        Callable<T> handed = run == null ? guarded : run.handOver(guarded, submission);
        Thread giver = Thread.currentThread();
        return handed == task
                ? task
                : () -> {
                    if (Thread.currentThread() != giver) {
                        OtherThreads.countsByTask();
                    }
                    return handed.call();
                };
    }

    /** Returns this thread's context while it runs a coroutine that was started in another one. */
    public RunContext resuming(RunContext started) {
        return with(started.terms.over(terms)).withSessions(started.sessions == null ? sessions : started.sessions);
    }

    /** Returns this context with the term as its innermost one. */
    public RunContext in(Term term) {
        return with(terms.with(term));
    }

    public RunContext with(Terms others) {
        return new RunContext(others, sessions, ofRun, isWatched, isUnguarded);
    }

    public RunContext withSessions(@Nullable RunGuard guard) {
        return new RunContext(terms, guard, ofRun, isWatched, isUnguarded);
    }

    public RunContext withTransactions(RunGuard guard) {
        return new RunContext(terms, sessions, guard, isWatched, isUnguarded);
    }

    public RunContext unwatched() {
        return new RunContext(terms, sessions, ofRun, false, isUnguarded);
    }

    public RunContext unguarded() {
        return new RunContext(terms, sessions, ofRun, isWatched, true);
    }
}
