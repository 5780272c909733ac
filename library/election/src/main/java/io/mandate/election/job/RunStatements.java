package io.mandate.election.job;

import io.mandate.election.internal.jdbc.fence.transaction.Lanes;
import io.mandate.election.internal.jdbc.loan.SqlText;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.internal.jdbc.writes.CommitTrap;
import io.mandate.election.internal.jdbc.writes.WriteProbe;
import io.mandate.election.job.RunConnection.Fenced;
import io.mandate.election.job.RunConnection.Fresh;
import io.mandate.election.job.RunConnection.Watched;
import io.mandate.election.job.RunThread.Rule;
import io.mandate.election.spi.jdbc.CallerWarning;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Sends the statements on one connection of a guarded job's run. While the transaction of the slot or of a piece is
 * open, the run's other transactions may only read. At all other times they must pass the fence before they write, but
 * are not restricted further. A statement's text determines when a {@link WriteProbe} asks the server whether the
 * transaction has written. Only where the server cannot be asked does the text alone decide whether a statement writes.
 */
final class RunStatements {
    private static final CallerWarning LEAVES_FENCE = new CallerWarning(
            RunStatements.class,
            "job-statement-leaves-fence",
            "the fence is passed just before it, but a replaced leader could still run it",
            "if that is harmless, call it in Unguarded.run; otherwise use a statement that commits nothing");

    private static final CallerWarning READS_OTHER_TENANT = new CallerWarning(
            RunStatements.class,
            "job-reads-for-other-tenant",
            "the query gets the rows of the tenant with which the transaction has begun",
            "make each tenant a piece, and choose the tenant before the call of pieces.once");

    private static final String ENDS = "it would end the guarded transaction. Leave out its BEGIN and COMMIT, use a"
            + " statement that does not commit, such as DELETE, or send it outside pieces.once(…) in a job with Pieces";

    private static final String[] BEGINNINGS = {"BEGIN", "START TRANSACTION"};

    private final RunConnection connection;
    private final RunFence fence;
    private final Connection real;

    /**
     * Whether the connection was borrowed within {@code Unguarded.run}. That is also the case for a connection from a
     * data source that the application has excluded from the guards.
     */
    private final boolean isLeftOut = Unguarded.isDeclared();

    /** The application's read-only hint, which some drivers forget. */
    boolean readOnly;

    /** Whether auto-commit is off only because a statement has begun a transaction. */
    private boolean hasBegunBySql;

    RunStatements(RunConnection connection) {
        this.connection = connection;
        this.fence = connection.thread.fence();
        this.real = connection.real;
    }

    /**
     * Sends a statement through {@code send}, under the {@link Rule} that applies to its transaction.
     *
     * @param statement the JDBC statement; null for a savepoint, which is always set within a transaction
     */
    Object send(String sql, @Nullable Statement statement, Callable<Object> send) throws Exception {
        hasBegunBySql = hasBegunBySql && !real.getAutoCommit();
        if (hasBegunBySql && !SqlText.isScript(sql) && SqlText.endsTransaction(sql, real)) {
            endAsSqlAsks(SqlText.begins(sql, "ROLLBACK", "ABORT"));
            if (SqlText.begins(sql, "ROLLBACK", "ABORT", "COMMIT", "END")) {
                return send.call();
            }
        }
        if (connection.state instanceof Fenced fenced) {
            return sendFenced(fenced, sql, send);
        }
        Rule rule = rule();
        boolean isFree = rule == Rule.FREE || fence.database.reservesIds(sql);
        if (!isFree && real.getAutoCommit() && SqlText.begins(sql, BEGINNINGS) && !SqlText.isScript(sql)) {
            real.setAutoCommit(false);
            hasBegunBySql = true;
            return sendSetting(sql, send);
        } else if (isPlainSetting(sql)) {
            return sendSetting(sql, send);
        } else if (!isFree) {
            return statement != null && real.getAutoCommit()
                    ? sendAlone(rule, sql, statement, send)
                    : sendWithin(rule, sql, false, send);
        } else if (!real.getAutoCommit()) {
            // Check for earlier writes before this unguarded statement. Afterwards the server could not tell them from
            // the statement's own writes.
            connection.settle();
            if (!(connection.state instanceof Fenced)) {
                connection.state = new Watched(WriteProbe.NONE, rule, sql);
            }
        }
        return send.call();
    }

    private void endAsSqlAsks(boolean rollsBack) throws Exception {
        hasBegunBySql = false;
        if (rollsBack) {
            connection.rollBack();
        } else {
            connection.commit(Connection::commit);
        }
        real.setAutoCommit(true);
    }

    private Object sendSetting(String sql, Callable<Object> send) throws Exception {
        Object result = send.call();
        noteSetting(sql, () -> {
            try (Statement again = real.createStatement()) {
                again.execute(sql);
            }
        });
        return result;
    }

    private Rule rule() {
        Rule rule = connection.thread.rule();
        return rule == Rule.FENCED && isLeftOut && !connection.isOfJobsDatabase ? Rule.FREE : rule;
    }

    /**
     * Remembers a setting that may end with the transaction, so that it can be made again if the guard restarts the
     * transaction. On PostgreSQL behind a pooler, every setting ends with the transaction.
     */
    void noteSetting(String sql, Lanes.Settings again) throws SQLException {
        if (connection.state instanceof Fresh fresh
                && !real.getAutoCommit()
                && (Dialect.of(real) == Dialect.POSTGRESQL
                        || SqlText.begins(sql, "SET TRANSACTION", "START", "BEGIN"))) {
            fresh.settings().add(again);
        }
    }

    /** Sends an auto-commit statement in a transaction of its own, so that it can be fenced or rolled back. */
    private Object sendAlone(Rule rule, String sql, Statement statement, Callable<Object> send) throws Exception {
        if (SqlText.onlyReads(sql, real) && (readOnly || !WriteProbe.canFollow(real, statement, sql))) {
            return send.call();
        }
        // Fetch all rows at once, because rows that are fetched later would be gone after the commit.
        int fetchSize = statement.getFetchSize();
        statement.setFetchSize(0);
        real.setAutoCommit(false);
        try {
            Object result = sendWithin(rule, sql, true, send);
            connection.commit(Connection::commit);
            real.setAutoCommit(true);
            return result;
        } catch (SQLException | RuntimeException failure) {
            endAlone(failure);
            if (rule != Rule.FENCED || !(failure instanceof SQLException sent && SqlFailures.needsAutoCommit(sent))) {
                throw failure;
            }
            LEAVES_FENCE.log(place(sql));
            return send.call();
        } finally {
            if (fetchSize != 0 && !statement.isClosed()) {
                statement.setFetchSize(fetchSize);
            }
        }
    }

    /**
     * Ends the transaction of a failed auto-commit statement. A fenced batch commits the part that has succeeded,
     * because most databases keep that part with auto-commit.
     */
    private void endAlone(Exception failure) throws SQLException {
        try {
            if (failure instanceof BatchUpdateException && connection.state instanceof Fenced) {
                connection.commit(Connection::commit);
            }
        } catch (Exception aborted) {
            failure.addSuppressed(aborted);
        }
        if (connection.rollBackAfter(failure)) {
            real.setAutoCommit(true);
        }
    }

    private Object sendWithin(Rule rule, String sql, boolean isAlone, Callable<Object> send) throws Exception {
        boolean reads = SqlText.onlyReads(sql, real) && !(SqlText.isScript(sql) && SqlText.endsTransaction(sql, real));
        // On PostgreSQL, treat a transaction with the read-only hint as reading, because the server would refuse the
        // fence in it. If the driver has ignored the hint, the probe finds the writes before the commit.
        reads |= rule == Rule.FENCED
                && readOnly
                && !isAlone
                && Dialect.of(real) == Dialect.POSTGRESQL
                && !SqlText.endsTransaction(sql, real)
                && probe() != WriteProbe.NONE;
        if (rule == Rule.FENCED && !reads) {
            return sendFenced(connection.enterFence(), sql, send);
        } else if (rule == Rule.FENCED && !isAlone && fencesBeforeReading(sql)) {
            return sendFenced((Fenced) connection.state, sql, send);
        }
        WriteProbe probe = probe();
        connection.state = new Watched(probe, rule, sql);
        if (reads) {
            return sendTrapped(sql, send);
        } else if (SqlText.endsTransaction(sql, real) || !probe.prepareTrial()) {
            connection.refuseUnlessReservingIds(sql, null);
            return send.call();
        }
        try {
            Object result = sendTrapped(sql, send);
            connection.settle();
            return result;
        } catch (SQLException failure) {
            if (SqlFailures.isLockTimeout(failure) || SqlFailures.needsAutoCommit(failure)) {
                connection.refuseUnlessReservingIds(sql, failure);
            }
            throw failure;
        }
    }

    private WriteProbe probe() throws SQLException {
        return connection.state instanceof Watched watched ? watched.probe() : WriteProbe.of(real);
    }

    /**
     * Fences a transaction that may write later, so that it reads all writes of earlier terms (invariant E14), and no
     * rollback to a savepoint undoes its fence. Returns false if the transaction is not fenced here, as on a replica.
     */
    private boolean fencesBeforeReading(String sql) throws SQLException {
        boolean mayWrite = SqlText.begins(sql, "SAVEPOINT")
                || (connection.state instanceof Fresh && !connection.hasHadUnit && !fence.isOver);
        if (readOnly || !mayWrite || !connection.isOfJobsDatabase) {
            return false;
        }
        try {
            connection.enterFence();
            return true;
        } catch (SQLException failure) {
            if (!SqlFailures.isReadOnly(failure) || !(connection.state instanceof Fresh fresh)) {
                throw failure;
            }
            fence.failureToBegin = null;
            real.rollback();
            Lanes.Settings.restoreAll(fresh.settings());
            return false;
        }
    }

    private Object sendFenced(Fenced fenced, String sql, Callable<Object> send) throws Exception {
        requireTenant(sql);
        if (SqlText.begins(sql, "SET", "RESET", "USE") || sql.contains("search_path")) {
            connection.beforeSetting();
        }
        if (fenced.unit() == null && rule() == Rule.READS_ONLY && !SqlText.onlyReads(sql, real)) {
            throw fence.refuse(sql, connection.thread.whyRefused(connection.isOfJobsDatabase), null);
        } else if (!SqlText.endsTransaction(sql, real)) {
            fenced.hiddenCommits().beforeStatement(sql);
            return sendTrapped(sql, send);
        } else if (SqlText.begins(sql, "LOCK")) {
            throw fence.refuse(
                    sql,
                    "it commits, and would lock the guard out. Use SELECT … FOR UPDATE, or borrow a connection"
                            + " for it within Unguarded.run(…)",
                    null);
        } else if (fenced.unit() != null) {
            throw fence.refuse(sql, ENDS, null);
        }
        // The fence's row stays locked until the statement commits, and is locked again for a later commit.
        connection.confirm(fenced);
        LEAVES_FENCE.log(place(sql));
        Object result = send.call();
        if (hasBegunBySql) {
            endAsSqlAsks(false);
        }
        return result;
    }

    /** Refuses a write that the work of the slot or piece means for another tenant than its transaction's. */
    void requireTenant(String sql) throws SQLException {
        String other = connection.inOperation ? fence.database.otherTenant.get() : null;
        if (other != null && SqlText.onlyReads(sql, real)) {
            READS_OTHER_TENANT.log(place(sql));
        } else if (other != null) {
            throw fence.refuseForTenant(sql, other);
        }
    }

    private Object sendTrapped(String sql, Callable<Object> send) throws Exception {
        CommitTrap trap = new CommitTrap(real, SqlText.isScript(sql));
        try (trap) {
            return send.call();
        } catch (SQLException failure) {
            throw CommitTrap.hasCaught(failure) ? fence.refuse(sql, ENDS, failure) : failure;
        }
    }

    /** Whether a statement is a setting that calls no function, and has no parameter. */
    private boolean isPlainSetting(String sql) throws SQLException {
        return SqlText.isSetting(sql)
                && !sql.contains("(")
                && !sql.contains("?")
                && !SqlText.endsTransaction(sql, real);
    }

    private String place(String sql) {
        return "job=" + fence.run.job() + " statement=\"" + SqlText.beginning(sql) + "\"";
    }
}
