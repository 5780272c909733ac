package io.mandate.election.internal.jdbc.runs;

import io.mandate.election.Run;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.GuardedAction;
import io.mandate.election.guard.GuardedWork;
import io.mandate.election.internal.RunSignals;
import io.mandate.election.internal.jdbc.fence.tables.FenceHome;
import io.mandate.election.internal.jdbc.fence.transaction.GuardedTransaction;
import io.mandate.election.internal.jdbc.fence.transaction.Lanes;
import io.mandate.election.internal.jdbc.loan.HiddenCommits;
import io.mandate.election.internal.jdbc.runs.StatementRules.Rule;
import io.mandate.election.internal.jdbc.sessions.SessionFence;
import io.mandate.election.internal.jdbc.sql.SnapshotReads;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.internal.jdbc.turns.RunTurn;
import io.mandate.election.internal.jdbc.writes.CommitTrap;
import io.mandate.election.internal.jdbc.writes.WriteProbe;
import io.mandate.election.internal.shared.CallerWarning;
import io.mandate.election.spi.jdbc.SqlStates;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Follows the transactions on one connection of an exactly-once job's run, and lets none commit a write without the
 * fence. {@link StatementRules} decides at each statement whether the transaction passes the fence ({@link Fenced}), or
 * is only checked for writes ({@link Watched}). A <em>unit</em> is the transaction of the slot or of a piece.
 */
public final class RunConnection {
    sealed interface State {}

    /**
     * The transaction has done nothing except make these settings. So the guard may commit the transaction while it
     * passes the fence, and then make the settings again in a new transaction.
     */
    record Fresh(List<Lanes.Settings> settings) implements State {}

    /** The transaction has no fence, and the server is asked before the commit whether it has written. */
    record Watched(WriteProbe probe, Rule rule, String latest) implements State {}

    /**
     * The transaction has passed the fence.
     *
     * @param unit null unless this is the transaction of the slot or of a piece
     */
    record Fenced(
            GuardedTransaction transaction, FenceHome home, HiddenCommits hiddenCommits, RunFence.@Nullable Unit unit)
            implements State {}

    private static final CallerWarning COMMITTED = new CallerWarning(
            RunLog.of("RunConnection"),
            "job-has-committed-early",
            "a call within the job's transaction has committed, so writes can be lost or happen twice",
            "remove COMMIT and DDL from its procedures and prepared texts");

    /** The largest clock skew between the leader, which sets a slot's time, and the database, which dates commits. */
    private static final Duration CLOCK_ERROR_MAX = Duration.ofMinutes(1);

    final RunThread thread;
    final Connection real;
    final boolean isOfJobsDatabase;
    final SnapshotReads reads = new SnapshotReads();
    private final RunFence fence;
    private final FenceEntry entry;

    /** Runs when this connection is closed, and ends the connection's use of the run's {@link RunTurn}. */
    private final Runnable closed;

    private State state = new Fresh(new ArrayList<>());

    /** Whether the slot or a piece has used this connection. */
    private boolean hasHadUnit;

    /** Whether the work of the slot or of a piece is running on this connection. */
    private boolean inOperation;

    private boolean hasQueried;

    /** Whether another transaction has made a statement of this one fail. */
    private boolean wasHeldUp;

    /** The trap of the transaction's latest script; null if it has had none. */
    private @Nullable CommitTrap trap;

    RunConnection(RunThread thread, DataSource source, Connection real, Runnable closed) {
        this.closed = closed;
        this.thread = thread;
        this.fence = thread.fence();
        this.entry = new FenceEntry(thread, source, real);
        this.real = real;
        this.isOfJobsDatabase = fence.database.isOwn(source);
    }

    /** Whether an exactly-once run lets this connection's transaction only read, because its slot or piece is open. */
    public static boolean refusesWrites(Connection connection) throws SQLException {
        if (!connection.isWrapperFor(RunConnection.class)) {
            return false;
        }
        RunConnection followed = connection.unwrap(RunConnection.class);
        return followed.thread.rule() == Rule.READS_ONLY
                && !(followed.state instanceof Fenced fenced && fenced.unit != null);
    }

    State state() {
        return state;
    }

    boolean isInOperation() {
        return inOperation;
    }

    /** Whether the transaction has done nothing, and is not one that a listener of the slot or of a piece has begun. */
    boolean isFirst() {
        return state instanceof Fresh && !hasHadUnit && !fence.isOver();
    }

    /**
     * Ends the sessions of former leaders before this connection's first query without the fence, because their locks
     * can block a query too. A transaction that passes the fence does the same when it takes a lane over.
     */
    void beforeUnfencedQuery() throws SQLException {
        if (!hasQueried && isOfJobsDatabase && isFirst() && state instanceof Fresh fresh && fresh.settings.isEmpty()) {
            fence.database.predecessors.endAtFirstUse(fence.run.term(), real);
        }
        hasQueried = true;
    }

    /** Returns the transaction's probe, or a new one for its first statement. */
    WriteProbe probe() throws SQLException {
        return state instanceof Watched watched ? watched.probe : WriteProbe.of(real);
    }

    /** Notes that the transaction sends a statement without the fence. */
    void watch(WriteProbe probe, Rule rule, String sql) {
        state = new Watched(probe, rule, sql);
    }

    /** Notes that the transaction sends a statement that may write without a guard, unless it has the fence. */
    void release(String sql) {
        if (!(state instanceof Fenced)) {
            watch(WriteProbe.NONE, Rule.FREE, sql);
        }
    }

    /** Remembers a setting of a transaction that has done nothing else, so that the guard can make it again. */
    void noteSetting(Lanes.Settings again) {
        if (state instanceof Fresh fresh) {
            fresh.settings.add(again);
        }
    }

    /**
     * Makes the current transaction the unit of the slot or of a piece, and runs the work in it, unless the operation
     * with this id has already committed.
     */
    void once(String operationId, GuardedAction<Connection> work) throws Exception {
        Fenced fenced = beginUnit(operationId);
        if (fenced == null) {
            return;
        }
        inOperation = true;
        try {
            GuardedWork<Connection, String> operation = same -> {
                requireRecords(fenced.transaction);
                work.run(same);
                fenced.home.enter();
                return "";
            };
            if (fence.numbers == null) {
                fenced.transaction.onceAlone(operationId, operation);
            } else {
                fenced.transaction.onceBeside(operationId, operation, fence.numbers);
            }
            fenced.home.leave();
        } finally {
            inOperation = false;
        }
    }

    /**
     * Returns whether the operation with this id has committed. The current transaction becomes the unit of a piece for
     * this check, but runs no work.
     */
    boolean isDone(String operationId) throws Exception {
        Fenced fenced = beginUnit(operationId);
        if (fenced == null || fenced.transaction.isRecorded(operationId)) {
            return true;
        }
        requireRecords(fenced.transaction);
        return false;
    }

    /** Passes the fence as a unit that runs no work, and returns its transaction. */
    GuardedTransaction fenced() throws Exception {
        return enterUnit().transaction;
    }

    /**
     * Passes the fence, and makes the current transaction the run's unit. Returns null instead if a read without the
     * fence has shown that the operation has already committed.
     */
    private @Nullable Fenced beginUnit(String operationId) throws Exception {
        hasHadUnit = true;
        // A repeated attempt skips committed pieces without the fence. Its first piece passes the fence in any case,
        // because that shows whether the database accepts writes.
        if (fence.unit() != null && fence.isRepeated() && RunThread.unwatched(() -> isKnownAsDone(operationId))) {
            return null;
        }
        return enterUnit();
    }

    private Fenced enterUnit() throws Exception {
        hasHadUnit = true;
        Fenced fenced = state instanceof Fenced already ? already : RunThread.unwatched(this::enterFence);
        state = new Fenced(fenced.transaction, fenced.home, fenced.hiddenCommits, fence.openUnit());
        return fenced;
    }

    /**
     * Fails a resumed slot if the guard may have dropped the operation records of the slot's earlier commits. That can
     * happen when later slots have run since the slot's first attempt.
     */
    private void requireRecords(GuardedTransaction transaction) throws SQLException {
        Run run = fence.run;
        if (RunSignals.of(run).filter(RunSignals::isResumed).isPresent()
                && transaction.mayHaveForgottenSince(run.slot().minus(CLOCK_ERROR_MAX))) {
            throw new IllegalStateException("job '" + run.job() + "' cannot tell what has committed for " + run.slot()
                    + ", because it keeps only its last " + RunPieces.PIECES_MAX
                    + " commits: complete that slot by hand");
        }
    }

    private boolean isKnownAsDone(String operationId) throws SQLException {
        List<Lanes.Settings> settings = settingsToBeginAgain();
        return settings != null && entry.isKnownAsDone(operationId, settings);
    }

    /**
     * Returns the settings with which the transaction can be ended and begun again. The result is null if it has done
     * more, or if a wrapper of the data source has begun it, because the wrapper's settings are unknown.
     */
    private @Nullable List<Lanes.Settings> settingsToBeginAgain() throws SQLException {
        return state instanceof Fresh fresh && !(fresh.settings.isEmpty() && SessionFence.isInTransaction(real))
                ? fresh.settings
                : null;
    }

    Fenced enterFence() throws SQLException {
        Fenced fenced = new Fenced(
                entry.enter(settingsToBeginAgain(), hasHadUnit), new FenceHome(real), new HiddenCommits(real), null);
        state = fenced;
        return fenced;
    }

    /** As {@link #enterFence}, but returns false if the server takes no writes and the transaction has done nothing. */
    boolean enterFenceIfWritable() throws SQLException {
        try {
            enterFence();
            return true;
        } catch (SQLException failure) {
            if (!SqlFailures.isReadOnly(failure) || !(state instanceof Fresh fresh)) {
                throw failure;
            }
            fence.failures.wasAnswered();
            real.rollback();
            Lanes.Settings.restoreAll(fresh.settings);
            return false;
        }
    }

    /** Sets the trap for a commit within a script, which the caller closes. */
    CommitTrap trap(boolean isScript) throws SQLException {
        if (!isScript) {
            return new CommitTrap(real, false);
        }
        closeTrap();
        CommitTrap next = new CommitTrap(real, true);
        trap = next.isSet() ? next : trap;
        return next;
    }

    private void closeTrap() throws SQLException {
        if (trap != null) {
            trap.close();
        }
    }

    /**
     * Remembers the schema in which the transaction has passed the fence. Call this before anything that may change the
     * connection's schema.
     */
    void beforeSetting() throws SQLException {
        if (state instanceof Fenced fenced) {
            fenced.home.remember();
        }
    }

    /** Notes what a statement's failure says of the run, because the work may catch or replace the exception. */
    void statementFailed(SQLException failure) {
        wasHeldUp |= SqlFailures.isContention(failure);
        if (isOfJobsDatabase && SqlStates.isOutage(failure)) {
            fence.failures.lostOwnSession();
        }
    }

    /** Fences or refuses a watched transaction if the server says that it has written. */
    void settle() throws SQLException {
        if (state instanceof Watched watched && watched.probe.hasWritten()) {
            if (watched.rule == Rule.FENCE_FIRST) {
                enterFence();
            } else {
                refuseUnlessReservingIds(watched.latest, null);
            }
        }
    }

    void refuseUnlessReservingIds(String sql, @Nullable SQLException cause) {
        if (fence.database.noteIfReservingIds(sql)) {
            release(sql);
            return;
        }
        GuardException refused = fence.failures.refuse(sql, thread.whyRefused(isOfJobsDatabase), cause);
        rollBackAfter(refused);
        throw refused;
    }

    /** Commits by the given call, or rolls back and throws if the transaction may not commit. */
    void commit(GuardedAction<Connection> call) throws Exception {
        requireOutsideOperation("commit");
        try {
            closeTrap();
            settle();
            if (state instanceof Fenced fenced) {
                confirm(fenced);
            }
            call.run(real);
        } catch (SQLException | RuntimeException failure) {
            if (!(state instanceof Fresh)) {
                rollBackAfter(failure);
            }
            throw failure;
        }
        ended(true);
    }

    void confirm(Fenced fenced) throws SQLException {
        fence.failures.requireNoRefusal();
        fenced.home.enter();
        fenced.transaction.beforeCommit(real);
        fenced.home.leave();
        // Only log an early commit: failing the run would make the retry repeat what has committed.
        fenced.hiddenCommits
                .find()
                .ifPresent(sql -> COMMITTED.log("job=" + fence.run.job() + " statement=\"" + sql + "\""));
    }

    void rollBack() throws SQLException {
        requireOutsideOperation("rollback");
        try {
            real.rollback();
        } catch (SQLException lost) {
            if (state instanceof Fenced fenced) {
                fenced.transaction.abandon();
                fence.failures.lostSession(fenced.transaction);
            }
            if (isOfJobsDatabase) {
                fence.failures.lostOwnSession();
            }
            throw lost;
        }
        if (state instanceof Fenced fenced && fenced.unit != null && fenced.transaction.hasCommittedEarly()) {
            COMMITTED.log("job=" + fence.run.job());
        }
        ended(false);
    }

    /**
     * Rolls back after a failure, and returns whether the rollback has succeeded. An error of the rollback is added to
     * the failure as suppressed.
     */
    boolean rollBackAfter(Exception failure) {
        try {
            rollBack();
            return true;
        } catch (SQLException lost) {
            failure.addSuppressed(new SQLException("the rollback has failed too", lost));
            return false;
        }
    }

    /**
     * Closes the connection. A fenced transaction is rolled back first, because some drivers and pools commit at the
     * close. A close by the work of a slot or piece is ignored.
     */
    void close() throws SQLException {
        if (inOperation && !real.isClosed()) {
            return;
        }
        try (real) {
            if (state instanceof Fenced && !real.isClosed()) {
                real.rollback();
            }
        } finally {
            ended(false);
            closed.run();
        }
    }

    void ended(boolean hasCommitted) {
        entry.leave();
        if (state instanceof Fenced fenced && fenced.unit != null) {
            fenced.unit.end(hasCommitted);
            if (wasHeldUp && !hasCommitted) {
                fence.failures.wasHeldUp();
            }
        }
        wasHeldUp = false;
        trap = null;
        state = new Fresh(new ArrayList<>());
        reads.transactionEnded();
    }

    private void requireOutsideOperation(String call) {
        if (inOperation) {
            throw fence.failures.refuse(
                    call, "the job ends its transaction itself. Return to commit, and throw to roll back", null);
        }
    }
}
