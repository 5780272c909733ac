package io.mandate.election.internal.jdbc.runs;

import io.mandate.election.Term;
import io.mandate.election.internal.jdbc.runs.StatementRules.Rule;
import io.mandate.election.internal.run.RunContext;
import io.mandate.election.internal.run.RunGuard;
import io.mandate.election.internal.threads.RunPool;
import io.mandate.election.spi.jdbc.TaskSubmission;
import io.mandate.election.spi.jdbc.ThreadScope;
import java.lang.annotation.Inherited;
import java.sql.Connection;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * What a thread does for the run of an exactly-once job, and so what it may write. A thread works for a run only if it
 * is the run's own, was handed a task by it, or belongs to its {@link RunPool}, as the threads of its parallel streams
 * do.
 *
 * @param handedIn the unit (the transaction of the slot or a piece) within which this thread's task was handed over;
 *     null if there was none
 */
record RunThread(RunFence fence, Role role, RunFence.@Nullable Unit handedIn, Borrower borrower) implements RunGuard {
    enum Role {
        OWN,
        TASK,
        STREAM
    }

    /** Opens the connections of such a thread. */
    interface Borrower {
        Connection connect(RunThread thread, DataSource source, Callable<Connection> open) throws Exception;
    }

    /** Returns this thread's part in a run; null if it works for no run, or is within {@link #unwatched}. */
    static @Nullable RunThread current() {
        return RunContext.current().transactions() instanceof RunThread thread ? thread : null;
    }

    /** Returns the run whose own thread this is; null on any other thread, and within {@link #unwatched}. */
    static @Nullable RunFence ownRun() {
        RunThread thread = current();
        return thread != null && thread.role == Role.OWN ? thread.fence : null;
    }

    static ThreadScope enterAsOwnThread(RunFence fence, Borrower borrower) {
        RunPool.setOwner(new RunThread(fence, Role.STREAM, null, borrower));
        return RunContext.current()
                .withTransactions(new RunThread(fence, Role.OWN, null, borrower))
                .enter();
    }

    /**
     * Declares that this thread's writes leave the guards. The threads of a run's parallel streams follow its own
     * thread.
     */
    static ThreadScope enterUnguarded() {
        RunFence own = ownRun();
        ThreadScope entered = RunContext.current().unguarded().enter();
        if (own == null || own.isUnguarded) {
            return entered;
        }
        own.isUnguarded = true;
        return entered.andThen(() -> own.isUnguarded = false);
    }

    /**
     * Makes a call during which the connections that this thread opens are not watched. This is for the guard's own
     * connections, and for the connections that a watched connection wraps.
     */
    static <T extends @Nullable Object> T unwatched(Callable<T> call) throws Exception {
        return RunContext.current().unwatched().call(call);
    }

    @Override
    public Connection connect(DataSource source, Callable<Connection> open) throws Exception {
        return borrower.connect(this, source, open);
    }

    /** A task that a transaction listener submits is returned unchanged, because it may run late. */
    @Override
    public <T extends @Nullable Object> Callable<T> handOver(Callable<T> task, TaskSubmission submission) {
        if (isDeclared()) {
            return () -> {
                try (var _ = enterUnguarded()) {
                    return task.call();
                }
            };
        }
        RunFence.Unit unit = rule() == Rule.READS_ONLY ? fence.unit() : null;
        if (role != Role.TASK && unit == null && !fence.isBetweenPieces()) {
            return task;
        }
        RunThread taker = role == Role.TASK ? this : new RunThread(fence, Role.TASK, unit, borrower);
        // A saturated executor may run the task on the run's own thread, which then keeps its role.
        return () -> ownRun() != null
                ? task.call()
                : RunContext.current().withTransactions(taker).call(task);
    }

    /** Only a virtual thread inherits the refusal, because a platform thread may belong to a shared pool. */
    @Override
    public @Nullable Inherited forNewThread() {
        RunFence.Unit unit = role == Role.TASK ? handedIn : fence.unit();
        if (unit == null || rule() != Rule.READS_ONLY) {
            return null;
        }
        RunThread born = new RunThread(fence, Role.TASK, unit, borrower);
        return () -> Thread.currentThread().isVirtual() && unit.mayBeRepeated() ? born : null;
    }

    @Override
    public boolean covers(Term term) {
        return fence.run.term() == term;
    }

    private boolean isDeclared() {
        return RunContext.current().isUnguarded() || (role == Role.STREAM && fence.isUnguarded);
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
                    + orDeclare
                    + "call Unguarded.run(…) within the task. Start a thread that the application shares in"
                    + " Unguarded.run(…)";
        }
        return (isOfJobsDatabase
                        ? "it would commit apart from the job's transaction, as with REQUIRES_NEW or on a connection of"
                                + " its own. Let it join that transaction"
                        : "it goes to another data source than the job's transaction does. Use the job's data source")
                + "; or " + outside + orDeclare + "put Unguarded.run(…) around it and its transaction";
    }
}
