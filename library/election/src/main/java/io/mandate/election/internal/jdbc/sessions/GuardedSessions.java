package io.mandate.election.internal.jdbc.sessions;

import io.mandate.election.Run;
import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import io.mandate.election.TermEndedException;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.TermLineage;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.internal.run.OtherThreads;
import io.mandate.election.internal.run.RunContext;
import io.mandate.election.internal.run.RunGuard;
import io.mandate.election.internal.run.Terms;
import io.mandate.election.internal.shared.CallerWarning;
import io.mandate.election.spi.jdbc.TaskSubmission;
import io.mandate.election.spi.jdbc.ThreadScope;
import java.lang.annotation.Inherited;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The session guards under which a thread works. A task that the thread hands over gets the same guards. Immutable. */
public final class GuardedSessions implements RunGuard {
    private static final CallerWarning REPEATS = new CallerWarning(
            GuardedSessions.class,
            "repeating-task-not-guarded",
            "a delayed task has scheduled one of its own class, which outlives the run, so a replaced leader can commit"
                    + " there",
            "schedule it in Unguarded.run; if it is another step, schedule that step without a common wrapper");

    private static final GuardedSessions NONE = new GuardedSessions(List.of(), Set.of(), false);

    /** One element for each term of the nested calls, the outermost first. */
    private final List<TermSessions> guards;

    /** The kinds of the delayed tasks that have led to this thread's task, including that task. */
    private final Set<Class<?>> delayed;

    /** Whether the thread has these guards by its birth or its pool, and so may work for others than the job. */
    private final boolean isShared;

    private GuardedSessions(List<TermSessions> guards, Set<Class<?>> delayed, boolean isShared) {
        this.isShared = isShared;
        this.guards = List.copyOf(guards);
        this.delayed = Set.copyOf(delayed);
    }

    private static GuardedSessions current() {
        return RunContext.current().sessions() instanceof GuardedSessions present ? present : NONE;
    }

    /**
     * Adds a guard for the term to those of this thread, unless it has one.
     *
     * @param isWithinLock whether the term is a lock's, which is released when the scope is closed
     */
    public static ThreadScope enter(Term term, SessionOptions options, boolean isWithinLock) {
        // The guard of a lock's holder gives way to that of its work, which may have other options.
        GuardedSessions outer = current().without(guard -> guard.term == term && guard.isUntilUnlock());
        if (outer.covers(term)) {
            return ThreadScope.NONE;
        }
        TermSessions added = new TermSessions(term, options, null);
        if (isWithinLock) {
            added.allowOvertime();
        }
        return outer.with(added).enter(RunContext.current()).andThen(() -> {
            added.returned();
            if (isWithinLock && !term.remaining().isZero()) {
                lift(added);
            }
        });
    }

    /**
     * Adds the guard of a lock to this thread, until any thread closes the scope. Locks may be released in any order.
     * An earlier guard of the same lock was left to expire, and gives way.
     *
     * @param mayBeExtended is asked when a connection is borrowed
     */
    public static ThreadScope enterUntilUnlock(Term term, SessionOptions options, BooleanSupplier mayBeExtended) {
        TermSessions added = new TermSessions(term, options, mayBeExtended);
        Thread holder = Thread.currentThread();
        current()
                .without(guard -> guard.isUntilUnlock()
                        && (guard.isLifted() || guard.term.election().equals(term.election())))
                .with(added)
                .stay();
        return () -> {
            added.returned();
            boolean isHolder = Thread.currentThread() == holder;
            if (isHolder) {
                current().without(guard -> guard == added).stay();
                added.sweep();
            }
            if (!isHolder || !term.remaining().isZero()) {
                lift(added);
            }
        };
    }

    /** Takes the guard of a lock from this thread alone. The tasks that it has handed over keep it. */
    public static void leave(Term term) {
        current().without(guard -> guard.term == term && guard.isUntilUnlock()).stay();
    }

    private static void lift(TermSessions guard) {
        try (var _ = RunContext.current().withSessions(null).unwatched().enter()) {
            guard.lift();
        }
    }

    private GuardedSessions with(TermSessions added) {
        return new GuardedSessions(
                Stream.concat(guards.stream(), Stream.of(added)).toList(), delayed, false);
    }

    private GuardedSessions without(Predicate<TermSessions> gone) {
        return new GuardedSessions(guards.stream().filter(gone.negate()).toList(), delayed, isShared);
    }

    /** Makes these the guards of this thread, until an enclosing scope is closed. */
    private void stay() {
        var _ = RunContext.current()
                .withSessions(guards.isEmpty() ? null : this)
                .enter();
    }

    private ThreadScope enter(RunContext context) {
        GuardedSessions before = current();
        return context.withSessions(this)
                .enter()
                .andThen(() -> guards.stream()
                        .filter(guard -> !before.guards.contains(guard))
                        .forEach(TermSessions::sweep));
    }

    /**
     * Returns the exception for a failure of work under this thread's guard for the term. A replaced leader learns only
     * that its connection has failed, so the exception says that it was replaced if the fence shows that.
     */
    public static Exception explained(Term term, Exception failure) {
        if (!term.remaining().isZero() || !SqlFailures.isOfDatabase(failure)) {
            return failure;
        }
        TermLineage lineage = TermAccess.stateOf(term).lineage();
        if (!lineage.isReplaced(term)) {
            current().guards.stream().filter(guard -> guard.term == term).forEach(TermSessions::lookForSuccessor);
        }
        if (!lineage.isReplaced(term)) {
            return failure;
        }
        Exception replaced = new TermEndedException(
                "this leader was replaced during the run, and the database has refused its further work: " + term,
                TermEnd.SUPERSEDED);
        replaced.initCause(failure);
        return replaced;
    }

    /**
     * Puts the common fork-join pool under this thread's guard, for the run of a job. It leaves out a job with an
     * election of its own, whose replaced run would make the guard refuse the healthy jobs beside it.
     */
    public static ThreadScope coverCommonPool(Run run) {
        Term term = run.term();
        return current().guards.stream()
                .filter(guard -> guard.term == term && !term.election().endsWith("/jobs/" + run.job()))
                .findFirst()
                .map(guard -> OtherThreads.coverCommonPool(
                        term, new GuardedSessions(List.of(guard), Set.of(), true), guard.options.logins()::has))
                .orElse(ThreadScope.NONE);
    }

    @Override
    public Inherited forNewThread() {
        return () -> {
            List<TermSessions> left =
                    guards.stream().filter(TermSessions::coversItsThreads).toList();
            return left.isEmpty() ? null : new GuardedSessions(left, Set.of(), true);
        };
    }

    @Override
    public boolean marksSessions() {
        return true;
    }

    @Override
    public boolean covers(Term term) {
        return guards.stream().anyMatch(guard -> guard.term == term);
    }

    /**
     * Returns a task for which a hand-over of the terms waits. A delayed task that descends from one of its own kind is
     * returned as it is, because such a chain has no end, and would be refused for ever after a change of leader.
     */
    @Override
    public <T extends @Nullable Object> Callable<T> handOver(Callable<T> task, TaskSubmission submission) {
        boolean isDelayed = submission.delay().compareTo(Duration.ZERO) > 0;
        if (isDelayed && delayed.contains(submission.kind())) {
            REPEATS.log("task=" + submission.kind().getName());
            return task;
        }
        GuardedSessions ofTask = isDelayed ? after(submission.kind()) : this;
        Terms giver = RunContext.current().terms();
        return awaited(
                () -> {
                    RunContext taker = RunContext.current();
                    try (var _ = ofTask.enter(taker.with(taker.terms().forTaskOf(giver)))) {
                        return task.call();
                    }
                },
                submission);
    }

    private <T extends @Nullable Object> Callable<T> awaited(Callable<T> task, TaskSubmission submission) {
        Callable<T> awaited = task;
        for (TermSessions guard : guards) {
            awaited = TermAccess.stateOf(guard.term).awaited(awaited, submission);
        }
        return awaited;
    }

    private GuardedSessions after(Class<?> delayedTask) {
        Set<Class<?>> chain = new HashSet<>(delayed);
        chain.add(delayedTask);
        return new GuardedSessions(guards, chain, false);
    }

    /**
     * Where data sources wrap each other, only the outermost one guards, because a wrapper may choose the tenant's
     * schema.
     */
    @Override
    public Connection connect(DataSource source, Callable<Connection> open) throws Exception {
        for (TermSessions guard : guards) {
            guard.beforeBorrowing();
        }
        Connection real = outside(open);
        if (guards.stream().allMatch(TermSessions::isLifted)) {
            return real;
        }
        // No hand-over waits for a shared thread, so it waits for its connection, which a successor would end.
        Callable<?> closed = isShared ? awaited(() -> real, TaskSubmission.undelayed(Duration.ZERO)) : () -> real;
        return new GuardedConnection(guards, new Borrowing(real, source, () -> outside(open), isShared), closed).proxy;
    }

    /** Makes a call in which this thread borrows connections without a session guard. */
    static <T extends @Nullable Object> T outside(Callable<T> call) throws SQLException {
        try {
            return RunContext.current().withSessions(null).unwatched().call(call);
        } catch (SQLException | RuntimeException failure) {
            throw failure;
        } catch (Exception undeclared) {
            throw new SQLException(undeclared);
        }
    }
}
