package io.mandate.election.internal.jdbc.loan;

import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Detects that a statement, such as a procedure call, has committed in the middle of an exactly-once job's transaction,
 * where the database can tell, and names the suspect statement. It applies {@link Continuity} to connections that are
 * not wrapped in a {@link Loan}. One instance serves one transaction.
 */
public final class HiddenCommits {
    private final Connection connection;
    private final Continuity continuity;
    private String suspect = "";

    public HiddenCommits(Connection connection) {
        this.connection = connection;
        this.continuity = new Continuity(connection);
    }

    /**
     * Prepares to detect a commit by this statement. Does nothing on PostgreSQL, which refuses such a commit itself.
     */
    public void beforeStatement(String sql) throws SQLException {
        SqlText text = SqlText.of(sql);
        boolean isSavepoint = text.name().equals("SAVEPOINT");
        if ((!isSavepoint && text.effect() != SqlText.Effect.UNKNOWN) || Dialect.of(connection) == Dialect.POSTGRESQL) {
            return;
        }
        if (isSavepoint) {
            continuity.anchor();
        } else {
            continuity.beforePossibleCommit();
            suspect = sql;
        }
    }

    /**
     * Returns the beginning of the last statement that could have ended the transaction, if the transaction has indeed
     * ended. Otherwise returns empty.
     */
    public Optional<String> find() throws SQLException {
        try {
            continuity.settle();
            return Optional.empty();
        } catch (SQLException ended) {
            if (connection.isClosed() || SqlFailures.mayPass(ended)) {
                throw ended;
            }
            return Optional.of(SqlText.beginning(suspect));
        }
    }
}
