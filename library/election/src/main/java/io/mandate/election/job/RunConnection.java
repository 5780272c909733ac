package io.mandate.election.job;

import io.mandate.election.guard.GuardedWork;
import io.mandate.election.guard.jdbc.FencedTransaction;
import io.mandate.election.internal.loan.HiddenCommits;
import io.mandate.election.internal.loan.SqlText;
import io.mandate.election.spi.jdbc.CallerWarning;
import io.mandate.election.spi.jdbc.Callers;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the rules of a guarded job on one JDBC connection. The job may read anywhere, but may write only in a
 * transaction whose fencing token has been checked, and the check is confirmed before the commit. Writes that are
 * declared {@link Unguarded} and those of id generators need no such transaction. In a job that commits in
 * {@link Pieces}, the first statement of a transaction triggers the check, unless it is a read on a read-only
 * connection.
 *
 * <p>This works at the JDBC level, below any framework, so it also covers auto-commit and what JPA flushes at the
 * commit.
 */
final class RunConnection {
    private static final String OR_DECLARE =
            ". If the write may happen twice, as in an audit log, put Unguarded.run(…) around it and its transaction";

    private static final CallerWarning COMMITTED = new CallerWarning(
            RunConnection.class,
            "job-has-committed-early",
            "this call or an earlier one has committed, so writes can be lost or happen twice",
            "remove COMMIT and DDL from the procedure");

    private final RunFence fence;
    private final Connection real;
    private final boolean isOfJobsDatabase;

    /** Logs or refuses a statement that writes. Null on the run's own thread. */
    private final @Nullable Consumer<String> writeOnOtherThread;

    private @Nullable FencedTransaction fenced;
    private HiddenCommits hiddenCommits;
    private boolean readOnly;
    private boolean inOperation;
    private boolean rollbackOnly;

    RunConnection(RunFence fence, DataSource source, Connection real) {
        this.fence = fence;
        this.real = real;
        this.isOfJobsDatabase = source == fence.dataSource;
        this.writeOnOtherThread = null;
        this.hiddenCommits = new HiddenCommits(real);
    }

    /** A connection of another thread is never fenced. */
    RunConnection(RunFence fence, Consumer<String> writeOnOtherThread, Connection real) {
        this.fence = fence;
        this.real = real;
        this.isOfJobsDatabase = false;
        this.writeOnOtherThread = writeOnOtherThread;
        this.hiddenCommits = new HiddenCommits(real);
    }

    /** Fences the transaction, and runs work in it unless an operation with this id has committed. */
    void once(String operationId, GuardedWork<Connection, String> work) throws Exception {
        if (fenced == null) {
            fenced = fence.enter(real);
        }
        inOperation = true;
        try {
            fenced.once(operationId, work);
        } finally {
            inOperation = false;
        }
    }

    /** Notes the hint, which some drivers forget. */
    void setReadOnly(boolean hint) {
        readOnly = hint;
    }

    void beforeStatement(String sql) throws Exception {
        if (writeOnOtherThread != null) {
            if (!Unguarded.isDeclared() && writes(sql)) {
                writeOnOtherThread.accept(SqlText.beginning(sql));
            }
            return;
        }
        if (fenced == null && (fence.isOver() || Unguarded.isDeclared())) {
            return;
        }
        if (fenced == null && !(readOnly && SqlText.onlyReads(sql, real)) && isFencedAtFirstUse()) {
            fenced = fence.enter(real);
        }
        if (fenced == null && writes(sql)) {
            throw fence.refuse(SqlText.beginning(sql), whyUnguarded() + OR_DECLARE);
        }
        if (fenced != null && SqlText.endsTransaction(sql, real)) {
            throw fence.refuse(
                    SqlText.beginning(sql),
                    "on this database it ends the guarded transaction. Run it in a job without a guard, or use"
                            + " a statement that does not commit, such as DELETE or DROP TEMPORARY TABLE");
        }
        if (fenced != null) {
            hiddenCommits.beforeStatement(sql);
        }
    }

    private boolean writes(String sql) throws SQLException {
        return !SqlText.onlyReads(sql, real) && !Callers.isIdGenerator();
    }

    private boolean isFencedAtFirstUse() throws SQLException {
        return fence.isBetweenPieces() && isOfJobsDatabase && !real.getAutoCommit();
    }

    private String whyUnguarded() throws SQLException {
        if (!isOfJobsDatabase) {
            return "it goes to another data source than the job's transactions do. Use the job's data source";
        }
        if (fence.isHeld()) {
            return "it would commit apart from the guarded transaction, "
                    + (real.getAutoCommit() ? "on a connection with auto-commit" : "as with REQUIRES_NEW")
                    + ". Let it join that transaction" + (fence.inPieces ? "" : ", or commit the job in Pieces");
        }
        return fence.isBetweenPieces()
                ? "it is in no transaction. Move it into Pieces.once(…)"
                : "the guarded transaction has ended, and a crash would lose this write. Write before the commit";
    }

    /** Rolls back and throws if the transaction may not commit. */
    void beforeCommit() throws SQLException {
        requireOutsideOperation("commit");
        if (fenced == null) {
            return;
        }
        try {
            if (rollbackOnly) {
                throw new SQLException("a commit or a rollback of this transaction has failed before");
            }
            rollbackOnly = true;
            fence.confirm(fenced);
            // A failure would only make the retry repeat what has committed.
            hiddenCommits
                    .find()
                    .ifPresent(sql -> COMMITTED.log("job=" + fence.run.job() + " statement=\"" + sql + "\""));
        } catch (SQLException | RuntimeException refused) {
            try {
                rollBack();
            } catch (SQLException lost) {
                refused.addSuppressed(lost);
            }
            throw refused;
        }
    }

    void rollBack() throws SQLException {
        requireOutsideOperation("rollback");
        rollbackOnly = fenced != null;
        try {
            real.rollback();
        } catch (SQLException lost) {
            if (fenced != null) {
                fence.lostSession();
            }
            throw lost;
        }
        transactionEnded();
    }

    /** Rolls back first, because some drivers and pools commit at the close. The work itself closes nothing. */
    void close() throws SQLException {
        if (inOperation && !real.isClosed()) {
            return;
        }
        try (real) {
            if (fenced != null && !real.isClosed()) {
                real.rollback();
            }
        } finally {
            transactionEnded();
        }
    }

    void transactionEnded() {
        if (fenced != null) {
            fence.release();
            hiddenCommits = new HiddenCommits(real);
        }
        fenced = null;
        rollbackOnly = false;
    }

    private void requireOutsideOperation(String call) {
        if (inOperation) {
            throw fence.refuse(call, "the job ends its transaction itself. Return to commit, and throw to roll back");
        }
    }
}
