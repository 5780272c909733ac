package io.mandate.election.internal.jdbc.loan;

import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * Detects whether the application's work has ended the guarded transaction by a statement that the guard cannot
 * inspect, such as a procedure call or a multi-statement string. Work without such statements or savepoints causes no
 * extra request.
 *
 * <p>Before the first such statement, this class sets a savepoint and, where possible, reads the transaction id. If the
 * savepoint still exists later, or the id is unchanged, nothing was committed. The savepoint is also set before the
 * work's own first savepoint, because releasing or rolling back to the work's savepoint would remove a later savepoint.
 * Thread-safe.
 */
public final class Continuity {
    private static final String SAVEPOINT = "mandate_guard";

    private final Connection connection;
    private boolean anchored;
    private @Nullable Savepoint savepoint;
    private boolean inDoubt;
    private Dialect dialect = Dialect.OTHER;
    private @Nullable String transactionBefore;

    Continuity(Connection connection) {
        this.connection = connection;
    }

    /** Sets this class's savepoint, unless it is set already. Call it before the work sets a savepoint. */
    synchronized void anchor() throws SQLException {
        if (anchored) {
            return;
        }
        dialect = Dialect.exactlyOf(connection);
        if (dialect == Dialect.MYSQL) {
            // Use SQL, because outside of a transaction MariaDB's driver silently skips a rollback to a JDBC savepoint.
            execute("SAVEPOINT " + SAVEPOINT);
        } else if (dialect == Dialect.SQL_SERVER) {
            // Microsoft's driver also skips a rollback to a JDBC savepoint outside of a transaction: it sends IF
            // @@TRANCOUNT > 0 ROLLBACK TRAN.
            execute("SAVE TRAN " + SAVEPOINT);
        } else if (connection.getMetaData().supportsSavepoints()) {
            savepoint = connection.setSavepoint();
        }
        anchored = true;
    }

    /** Sets the savepoint and reads the transaction id. Call it before a statement that could end the transaction. */
    synchronized void beforePossibleCommit() throws SQLException {
        if (!inDoubt) {
            anchor();
            transactionBefore = transaction();
            inDoubt = true;
        }
    }

    /** Whether a part of the work may have been committed. */
    public synchronized boolean isInDoubt() {
        return inDoubt;
    }

    /**
     * Verifies after the work that the transaction is the same, if the database can tell without a rollback.
     *
     * @throws SQLException if it is another transaction, or the database fails
     */
    public synchronized void settle() throws SQLException {
        if (!inDoubt) {
            return;
        }
        if (connection.getAutoCommit() || (transactionBefore != null && !transactionBefore.equals(transaction()))) {
            throw new SQLException("the connection is not in the transaction that was fenced");
        }
        if (transactionBefore != null) {
            inDoubt = false;
        } else if (dialect == Dialect.MYSQL) {
            execute("RELEASE SAVEPOINT " + SAVEPOINT);
            inDoubt = false;
        } else if (dialect == Dialect.COCKROACHDB && savepoint != null) {
            try {
                connection.releaseSavepoint(savepoint);
            } catch (SQLException failure) {
                // If the release has found the savepoint and then failed, nothing was committed. Note that now, because
                // the failed release has removed the savepoint, so it cannot be proved later.
                inDoubt = !hasFoundSavepoint(failure);
                throw failure;
            }
            inDoubt = false;
        }
    }

    /**
     * Returns whether it is certain that the failed work has committed nothing. It may roll back to the savepoint,
     * which undoes a part of the work.
     */
    public synchronized boolean provesNothingCommitted() {
        if (!inDoubt) {
            return true;
        }
        try {
            if (savepoint != null) {
                connection.rollback(savepoint);
                return true;
            }
            if (dialect == Dialect.MYSQL || dialect == Dialect.SQL_SERVER) {
                execute((dialect == Dialect.MYSQL ? "ROLLBACK TO SAVEPOINT " : "ROLLBACK TRAN ") + SAVEPOINT);
                return true;
            }
            return false;
        } catch (SQLException refusal) {
            return hasFoundSavepoint(refusal);
        } catch (RuntimeException noProof) {
            return false;
        }
    }

    /**
     * Whether a failed release or rollback still proves that the savepoint existed. CockroachDB answers with a
     * serialization failure if the savepoint is older than a restart of the transaction. It looks the savepoint up
     * first, and answers 3B001 if there is none (pkg/sql/conn_executor_savepoints.go).
     */
    private boolean hasFoundSavepoint(SQLException refusal) {
        return dialect == Dialect.COCKROACHDB && SqlFailures.SERIALIZATION_FAILURE.equals(refusal.getSQLState());
    }

    /** The id of the transaction; null if the database does not tell it. */
    private @Nullable String transaction() throws SQLException {
        String sql = switch (dialect) {
            case POSTGRESQL -> "SELECT txid_current()";
            case H2 -> "SELECT COALESCE(TRANSACTION_ID(), 'none')";
            default -> "";
        };
        if (sql.isEmpty()) {
            return null;
        }
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            return row.next() ? row.getString(1) : null;
        }
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
