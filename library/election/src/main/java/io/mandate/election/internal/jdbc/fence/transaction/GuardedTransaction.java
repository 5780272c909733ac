package io.mandate.election.internal.jdbc.fence.transaction;

import io.mandate.election.Term;
import io.mandate.election.guard.GuardedWork;
import io.mandate.election.guard.OutcomeUnknownException;
import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.Passage;
import io.mandate.election.internal.jdbc.fence.ReadPoint;
import io.mandate.election.internal.jdbc.fence.operations.OperationNumbers;
import io.mandate.election.internal.jdbc.fence.operations.OperationTable;
import io.mandate.election.internal.jdbc.fence.operations.Operations;
import io.mandate.election.internal.jdbc.fence.operations.Retention;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.internal.jdbc.sql.Transaction;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One transaction of a term on a guarded resource: it passes the fence, lets the work run, confirms the fence, and
 * commits. The guard's own writes, exactly-once jobs and Spring's transactions all go through this class. Confined to
 * the transaction's thread.
 *
 * <pre>
 * State      Event                  Next state
 * Open       enter, begin           Fenced
 * Fenced     undone                 Open        a rollback to a savepoint has undone the fence
 * Fenced     confirm                Confirmed   the commit may be sent
 * Fenced     any failure, abandon   Doomed      only a rollback may follow
 * Confirmed  commit that is refused Doomed
 * Confirmed  enter                  Fenced      work that comes after the confirmation
 * </pre>
 */
public final class GuardedTransaction {
    private sealed interface State {}

    private record Open() implements State {}

    /** @param postponed an operation's INSERT that has yet to be sent, or null: see {@link Operations.Outcome} */
    private record Fenced(
            Connection connection,
            Passage passage,
            @Nullable Sql postponed) implements State {}

    private record Confirmed() implements State {}

    private record Doomed() implements State {}

    private final GuardedResource resource;
    private final Fencing fence;
    private final Term term;
    private State state = new Open();
    private @Nullable LaterWrites later;

    /** @param fence the fence of the resource, or of one of the resource's {@link Lanes} */
    GuardedTransaction(GuardedResource resource, Fencing fence, Term term) {
        this.resource = resource;
        this.fence = fence;
        this.term = term;
    }

    /** Fences a transaction that the guard has just begun. */
    public void begin(Transaction transaction) throws SQLException {
        resource.limitIdleness(transaction.connection());
        state = new Fenced(transaction.connection(), fence.advanceAndMark(transaction, term), null);
    }

    /**
     * Fences the caller's transaction. A transaction that is already fenced passes the fence again and keeps its mark.
     */
    public void enter(Connection connection) throws SQLException {
        resource.prepare(term, connection);
        if (state instanceof Fenced) {
            fence.advance(connection, term);
        } else {
            state = new Fenced(connection, fence.enter(connection, term), null);
        }
    }

    /**
     * As {@link #enter}, and returns whether the application's reads may be outdated. False means that no guarded write
     * of the resource can have committed since those reads.
     */
    public boolean enterAfter(ReadPoint reads, Connection connection) throws SQLException {
        if (state instanceof Fenced) {
            enter(connection);
            return true;
        }
        resource.prepare(term, connection);
        LaterWrites since = new LaterWrites(reads, FenceTable.of(connection, resource.schema, resource.options));
        Passage passage = fence.enter(connection, term, since);
        state = new Fenced(connection, passage, null);
        later = since;
        return passage.mayOutdateReads();
    }

    /** Notes that the caller has committed, so that later reads of this process are known to include this write. */
    public void committed() {
        if (later != null && state instanceof Confirmed) {
            later.committed();
        }
    }

    public boolean isFenced() {
        return state instanceof Fenced;
    }

    /** Whether this transaction has created the fence's row, or has taken it from another term. */
    public boolean takesOver() {
        return fenced().passage.takesOver();
    }

    /** Runs an operation unless one with this id has committed, and returns its result. */
    public String once(String operationId, GuardedWork<Connection, String> operation) throws Exception {
        return once(operationId, operation, fenced().passage.isGuardsOwn());
    }

    /**
     * As {@link #once}, but the INSERT that records the operation may be postponed until the confirmation. Use it only
     * for the sole operation of a transaction that cannot commit without {@link #confirm}.
     */
    public void onceAlone(String operationId, GuardedWork<Connection, String> operation) throws Exception {
        once(operationId, operation, true);
    }

    /** As {@link #onceAlone}, while the term's other lanes record other operations. */
    public void onceBeside(String operationId, GuardedWork<Connection, String> operation, OperationNumbers numbers)
            throws Exception {
        Fenced fenced = fenced();
        resource.operations.unlessDoneBeside(
                fenced.connection, fenced.passage, operationId, operation, numbers, fence == resource.fence);
    }

    private String once(String operationId, GuardedWork<Connection, String> operation, boolean mayPostpone)
            throws Exception {
        Fenced fenced = fenced();
        Operations.Outcome outcome =
                resource.operations.unlessDone(fenced.connection, fenced.passage, operationId, operation, mayPostpone);
        if (outcome.postponed() != null) {
            state = new Fenced(fenced.connection, fenced.passage, outcome.postponed());
        }
        return outcome.result();
    }

    /**
     * Returns whether the retention's count limit may have deleted records of operations that committed after the given
     * time.
     */
    public boolean mayHaveForgottenSince(Instant time) throws SQLException {
        OperationTable.Found kept = find("none");
        return kept.first() > 1 && kept.firstMillis() % Retention.TIMES > time.toEpochMilli();
    }

    /** Returns whether an operation has committed, and records nothing. */
    public boolean isRecorded(String operationId) throws SQLException {
        return find(operationId).result() != null;
    }

    /**
     * Changes the result of a recorded operation, and returns whether it has.
     *
     * @param expected tests the present result
     */
    public boolean changeResult(String operationId, Predicate<String> expected, String result) throws SQLException {
        String present = find(operationId).result();
        boolean changes = present != null && expected.test(present);
        if (changes) {
            operations().setResult(operationId, result);
        }
        return changes;
    }

    private OperationTable.Found find(String operationId) throws SQLException {
        return operations().find(operationId);
    }

    private OperationTable operations() throws SQLException {
        Connection connection = fenced().connection;
        FenceTable table = FenceTable.of(connection, resource.schema, resource.options);
        return new OperationTable(table, resource.schema.table(connection, OperationTable.NAME));
    }

    /** Notes that the fence was undone by a rollback to a savepoint that was set before the fence. */
    public void undone() {
        state = new Open();
    }

    /**
     * Returns whether the mark has survived a rollback, which proves that the work has committed by itself. Call it
     * after the rollback.
     */
    public boolean hasCommittedEarly() {
        try {
            if (!(state instanceof Fenced fenced)) {
                return false;
            }
            try {
                return fence.isMarked(fenced.connection, fenced.passage);
            } finally {
                fenced.connection.rollback();
            }
        } catch (SQLException noProof) {
            return false;
        }
    }

    /** Notes a failed rollback, after which the work must not be committed. */
    public void abandon() {
        state = state instanceof Confirmed ? state : new Doomed();
    }

    /**
     * Removes the transaction's mark, and returns whether the transaction still had its fence and so may commit.
     *
     * @param mayHaveLostLock false if no statement has failed or may have committed, so that the row is certainly still
     *     locked
     */
    public boolean tryConfirm(boolean mayHaveLostLock) throws SQLException {
        Fenced fenced = fenced();
        state = new Doomed();
        if (!fenced.connection.getAutoCommit()
                && fence.unmark(fenced.connection, fenced.passage, fenced.postponed, mayHaveLostLock)) {
            state = new Confirmed();
        }
        return state instanceof Confirmed;
    }

    /** Throws unless the transaction still has its fence. */
    public void confirm() throws SQLException {
        if (!tryConfirm(true)) {
            throw new OutcomeUnknownException(
                    resource.name(),
                    "the fence was lost before the commit: the database rolled back after an error that was caught,"
                            + " such as a deadlock, or a statement committed; roll back, and do not catch such errors;"
                            + " nothing is written then, unless a statement committed",
                    null);
        }
    }

    /** Throws unless a framework may commit now. A fence that was {@link #undone} is passed again. */
    public void beforeCommit(Connection connection) throws SQLException {
        requireTerm();
        if (state instanceof Doomed) {
            throw new SQLException("a commit or a rollback of this transaction has failed before: roll it back");
        }
        if (!(state instanceof Fenced)) {
            enter(connection);
        }
        confirm();
        requireTerm();
    }

    /** Commits a transaction of the guard's own, after its fence was confirmed. */
    public void commit(Transaction transaction) throws SQLException {
        requireTerm();
        try {
            transaction.commit();
        } catch (SQLException | RuntimeException failure) {
            if (failure instanceof SQLException answer && SqlFailures.provesRollback(answer)) {
                state = new Doomed();
                throw answer;
            }
            throw new OutcomeUnknownException(
                    resource.name(),
                    "the connection broke during the commit, or the commit failed without proof of a rollback ("
                            + SqlFailures.summary(failure)
                            + "); repeat the write if it was done by once(…), else read first",
                    failure);
        }
    }

    /**
     * Handles a transaction whose rollback has failed. Throws if a successor has ended the session, and otherwise
     * returns, so that the caller reports the original failure. After a confirmation it always returns, because the
     * commit may have been sent.
     */
    public void sessionLost(Exception failure) {
        if (!(state instanceof Confirmed)) {
            resource.throwIfEvicted(term, failure);
        }
    }

    private void requireTerm() {
        State before = state;
        state = new Doomed();
        term.requireValid(Duration.ZERO);
        state = before;
    }

    private Fenced fenced() {
        if (state instanceof Fenced fenced) {
            return fenced;
        }
        if (state instanceof Doomed) {
            throw new IllegalStateException("the transaction on " + resource.name()
                    + " has failed: roll it back, and call enter(…) in the next one");
        }
        throw new IllegalStateException("the transaction on " + resource.name()
                + (state instanceof Open
                        ? " has no fence: call enter(…) first"
                        : " was confirmed before: commit it, and call enter(…) in the next one"));
    }
}
