package io.mandate.election.internal.jdbc.sessions;

import io.mandate.election.Term;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.shared.CallerWarning;
import io.mandate.election.spi.jdbc.TaskSubmission;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The session guards under which a thread works. A task that the thread hands over gets the same guards. Immutable. */
public final class GuardScope {
    private static final CallerWarning REPEATS = new CallerWarning(
            GuardScope.class,
            "repeating-task-not-guarded",
            "a delayed task has scheduled one of its own class, which outlives the run, so a replaced leader can commit"
                    + " there",
            "schedule it in Unguarded.run; if it is another step, schedule that step without a common wrapper");

    private static final GuardScope NONE = new GuardScope(List.of(), Set.of(), null);
    private static final ThreadLocal<@Nullable GuardScope> CURRENT = new ThreadLocal<>();

    /** One element for each term of the nested calls, the outermost first. */
    private final List<TermSessions> guards;

    /** The kinds of the delayed tasks that have led to this thread's task, including that task. */
    private final Set<Class<?>> delayed;

    private final @Nullable LastingWork lasting;

    private GuardScope(List<TermSessions> guards, Set<Class<?>> delayed, @Nullable LastingWork lasting) {
        this.lasting = lasting;
        this.guards = List.copyOf(guards);
        this.delayed = Set.copyOf(delayed);
    }

    /** Returns this thread's scope, which may have no guard. */
    public static GuardScope current() {
        GuardScope scope = CURRENT.get();
        return scope == null ? NONE : scope;
    }

    /** Returns the variable that holds each thread's scope, for a framework that moves work between threads. */
    public static ThreadLocal<?> variable() {
        return CURRENT;
    }

    public boolean isActive() {
        return !guards.isEmpty();
    }

    /**
     * Runs work under the guards of this scope, and under a guard for the term.
     *
     * @param isWithinLock whether the term is a lock's, which is released when the work returns
     */
    public <T extends @Nullable Object> T call(
            Term term, SessionOptions options, boolean isWithinLock, Callable<T> work) throws Exception {
        if (guards.stream().anyMatch(guard -> guard.term == term)) {
            return work.call();
        }
        TermSessions added = new TermSessions(term, options);
        List<TermSessions> all = new ArrayList<>(guards);
        all.add(added);
        Runnable endOfOvertime = isWithinLock ? TermAccess.stateOf(term).allowOvertime() : () -> {};
        try {
            return new GuardScope(all, delayed, lasting).run(work);
        } finally {
            endOfOvertime.run();
            if (isWithinLock && !term.remaining().isZero()) {
                outside(Executors.callable(added::lift));
            }
        }
    }

    /** Runs work, and the tasks that it hands over, as lasting work of the term. */
    public <T extends @Nullable Object> T callLasting(Term term, Callable<T> work) throws Exception {
        AtomicBoolean hasReturned = new AtomicBoolean();
        LastingWork outer = lasting().filter(same -> same.term() == term).orElse(new LastingWork(term, List.of()));
        try {
            return new GuardScope(guards, delayed, outer.with(hasReturned)).run(work);
        } finally {
            hasReturned.set(true);
        }
    }

    public Optional<LastingWork> lasting() {
        return Optional.ofNullable(lasting);
    }

    /**
     * Returns a task that runs in this scope on any thread, and for which a hand-over of the terms waits. A delayed
     * task that descends from one of its own kind is returned as it is, because such a chain has no end, and would be
     * refused for ever after a change of leader.
     */
    public <T extends @Nullable Object> Callable<T> handOver(Callable<T> task, TaskSubmission submission) {
        boolean isDelayed = submission.delay().compareTo(Duration.ZERO) > 0;
        if (!isActive()) {
            return task;
        } else if (isDelayed && delayed.contains(submission.kind())) {
            REPEATS.log("task=" + submission.kind().getName());
            return task;
        }
        GuardScope scope = isDelayed ? after(submission.kind()) : this;
        Callable<T> awaited = () -> scope.run(task);
        for (TermSessions guard : guards) {
            awaited = TermAccess.stateOf(guard.term).awaited(awaited, submission);
        }
        return awaited;
    }

    private GuardScope after(Class<?> delayedTask) {
        Set<Class<?>> chain = new HashSet<>(delayed);
        chain.add(delayedTask);
        return new GuardScope(guards, chain, lasting);
    }

    private <T extends @Nullable Object> T run(Callable<T> work) throws Exception {
        GuardScope before = current();
        CURRENT.set(this);
        try {
            return work.call();
        } finally {
            CURRENT.set(before.isActive() ? before : null);
            for (TermSessions guard : guards) {
                if (!before.guards.contains(guard)) {
                    guard.sweep();
                }
            }
        }
    }

    /**
     * Opens a connection under the guards of this scope. Where data sources wrap each other, only the outermost one
     * guards, because a wrapper may still choose the tenant's schema.
     */
    public Connection connect(DataSource source, Callable<Connection> open) throws Exception {
        if (!isActive()) {
            return open.call();
        }
        for (TermSessions guard : guards) {
            guard.requireNoRefusal();
        }
        Connection real = outside(open);
        return guards.stream().allMatch(TermSessions::isLifted)
                ? real
                : new GuardedConnection(guards, new Borrowing(real, source, () -> outside(open))).proxy;
    }

    /** Makes a call in which this thread borrows connections without a guard. */
    static <T extends @Nullable Object> T outside(Callable<T> call) throws SQLException {
        GuardScope before = CURRENT.get();
        CURRENT.set(null);
        try {
            return call.call();
        } catch (SQLException | RuntimeException failure) {
            throw failure;
        } catch (Exception undeclared) {
            throw new SQLException(undeclared);
        } finally {
            CURRENT.set(before);
        }
    }
}
