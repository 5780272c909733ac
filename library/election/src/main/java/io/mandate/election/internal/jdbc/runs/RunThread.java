package io.mandate.election.internal.jdbc.runs;

import io.mandate.election.internal.jdbc.runs.StatementRules.Rule;
import io.mandate.election.internal.threads.RunPool;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * What a thread does for the run of an exactly-once job, and so what it may write. A thread works for a run only if it
 * is the run's own, was handed a task by it, or belongs to its {@link RunPool}, as the threads of its parallel streams
 * do.
 *
 * @param handedIn the unit (the transaction of the slot or a piece) within which this thread's task was handed over;
 *     null if there was none
 */
record RunThread(RunFence fence, Role role, RunFence.@Nullable Unit handedIn) {
    enum Role {
        OWN,
        TASK,
        STREAM
    }

    private static final ScopedValue<RunThread> CURRENT = ScopedValue.newInstance();
    private static final ScopedValue<Boolean> UNWATCHED = ScopedValue.newInstance();

    /** Returns this thread's part in a run; null if it works for no run, or is within {@link #unwatched}. */
    static @Nullable RunThread current() {
        if (UNWATCHED.isBound()) {
            return null;
        } else if (CURRENT.isBound()) {
            return CURRENT.get();
        }
        return RunPool.ownerOfThisThread() instanceof RunFence fence ? new RunThread(fence, Role.STREAM, null) : null;
    }

    /** Returns the run whose own thread this is; null on any other thread, and within {@link #unwatched}. */
    static @Nullable RunFence ownRun() {
        RunThread thread = current();
        return thread != null && thread.role == Role.OWN ? thread.fence : null;
    }

    static <T extends @Nullable Object> T asOwnThread(RunFence fence, Callable<T> work) throws Exception {
        RunPool.setOwner(fence);
        return ScopedValue.where(CURRENT, new RunThread(fence, Role.OWN, null)).call(work::call);
    }

    /**
     * Makes a call during which the connections that this thread opens are not watched. This is for the guard's own
     * connections, and for the connections that a watched connection wraps.
     */
    static <T extends @Nullable Object> T unwatched(Callable<T> call) throws Exception {
        return ScopedValue.where(UNWATCHED, true).call(call::call);
    }

    /**
     * Wraps a task so that it works for this thread's run on whichever thread executes it. A task that a transaction
     * listener submits is returned unchanged, because it may run late.
     */
    static <T> Callable<T> handOver(Callable<T> task) {
        RunThread giver = current();
        if (giver == null) {
            return task;
        } else if (giver.isDeclared()) {
            return () -> Declaration.call(task);
        }
        RunFence.Unit unit = giver.rule() == Rule.READS_ONLY ? giver.fence.unit() : null;
        if (giver.role != Role.TASK && unit == null && !giver.fence.isBetweenPieces()) {
            return task;
        }
        RunThread taker = giver.role == Role.TASK ? giver : new RunThread(giver.fence, Role.TASK, unit);
        // A saturated executor may run the task on the run's own thread, which then keeps its role.
        return () -> ownRun() != null
                ? task.call()
                : ScopedValue.where(CURRENT, taker).call(task::call);
    }

    private boolean isDeclared() {
        return Declaration.ofThisThread().isMade() || (role == Role.STREAM && fence.declaration.isMade());
    }

    /**
     * Returns the rule for this thread's transactions other than the slot's or piece's own. Their writes are refused
     * only while a rollback can undo the slot or piece, or has undone it, because a retry would then repeat them.
     */
    Rule rule() {
        if (isDeclared()) {
            return Rule.FREE;
        }
        RunFence.Unit unit = role == Role.STREAM ? fence.unit() : handedIn;
        if (role == Role.OWN ? fence.hasOpenUnit() : unit != null && unit.mayBeRepeated()) {
            return Rule.READS_ONLY;
        }
        return handedIn != null || (role == Role.OWN && fence.isOver()) ? Rule.FREE : Rule.FENCE_FIRST;
    }

    /** Says why a write is refused under {@link Rule#READS_ONLY}, and what works instead. */
    String whyRefused(boolean isOfJobsDatabase) {
        String outside = (fence.inPieces ? "" : "give the job a Pieces parameter, and ")
                + "make this call outside pieces.once(…), where each attempt repeats it";
        String orDeclare = ". If the write may happen twice and come from a replaced leader, as in an audit log, ";
        if (role != Role.OWN) {
            return "it is on another thread than the job's transaction. Write on the job's thread; or " + outside
                    + orDeclare + "call Unguarded.run(…) within the task";
        }
        return (isOfJobsDatabase
                        ? "it would commit apart from the job's transaction, as with REQUIRES_NEW or on a connection of"
                                + " its own. Let it join that transaction"
                        : "it goes to another data source than the job's transaction does. Use the job's data source")
                + "; or " + outside + orDeclare + "put Unguarded.run(…) around it and its transaction";
    }
}
