package io.mandate.election.internal.jdbc.runs;

import io.mandate.election.internal.jdbc.fence.transaction.Lanes;
import io.mandate.election.internal.jdbc.loan.SqlText;
import io.mandate.election.internal.jdbc.runs.RunConnection.Fenced;
import io.mandate.election.internal.jdbc.runs.StatementRules.Kind;
import io.mandate.election.internal.jdbc.runs.StatementRules.Phase;
import io.mandate.election.internal.jdbc.runs.StatementRules.Rule;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.internal.jdbc.writes.CommitTrap;
import io.mandate.election.internal.jdbc.writes.WriteProbe;
import io.mandate.election.internal.run.RunContext;
import io.mandate.election.internal.shared.CallerWarning;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;

/**
 * Sends the statements on one connection of an exactly-once job's run, by the action that {@link StatementRules} gives
 * for each.
 */
final class RunStatements {
    private static final CallerWarning LEAVES_FENCE = new CallerWarning(
            RunLog.of("RunStatements"),
            "job-statement-leaves-fence",
            "the fence is passed just before it, but a replaced leader could still run it",
            "if that is harmless, call it in Unguarded.run; otherwise use a statement that commits nothing");

    private static final String ENDS = "it would end the guarded transaction. Leave out its BEGIN and COMMIT, use a"
            + " statement that does not commit, such as DELETE, or send it outside pieces.once(…) in a job with Pieces";

    private static final String LOCKS_OUT =
            "it commits, and would lock the guard out. Use SELECT … FOR UPDATE, or borrow a"
                    + " connection for it within Unguarded.run(…)";

    private final RunConnection connection;
    private final RunFence fence;
    private final Connection real;

    /**
     * Whether the connection was borrowed within {@code Unguarded.run}. That is also the case for a connection from a
     * data source that the application has excluded from the guards.
     */
    private final boolean isLeftOut = RunContext.current().isUnguarded();

    /** The application's read-only hint, which some drivers forget. */
    private boolean readOnly;

    /** Whether auto-commit is off only because a statement has begun a transaction. */
    private boolean hasBegunBySql;

    RunStatements(RunConnection connection) {
        this.connection = connection;
        this.fence = connection.thread.fence();
        this.real = connection.real;
    }

    void setReadOnly(boolean hint) {
        readOnly = hint;
    }

    /** Sends a statement, or refuses it. */
    Object send(SentStatement sent) throws Exception {
        if (endsTransactionOfSql(sent.sql())) {
            return sent.send().call();
        }
        Phase phase = phaseOf(sent);
        Rule rule = !phase.hasFence() && fence.database.reservesIds(sent.sql()) ? Rule.FREE : rule();
        Kind kind = sent.kind(phase, real, readOnly);
        if (rule == Rule.FENCE_FIRST && (kind == Kind.QUERY || kind == Kind.TRUSTED) && phase != Phase.FIRST) {
            connection.beforeUnfencedQuery();
        }
        try {
            return act(phase, rule, kind, sent);
        } catch (SQLException failure) {
            connection.statementFailed(failure);
            throw failure;
        }
    }

    private Phase phaseOf(SentStatement sent) throws SQLException {
        if (connection.state() instanceof Fenced fenced) {
            return fenced.unit() == null ? Phase.FENCED : Phase.UNIT;
        } else if (sent.jdbc() != null && real.getAutoCommit()) {
            return Phase.AUTO_COMMIT;
        } else if (readOnly) {
            return Dialect.of(real) == Dialect.POSTGRESQL ? Phase.HINTED : Phase.READING;
        } else if (!connection.isOfJobsDatabase) {
            return Phase.READING;
        }
        return connection.isFirst() ? Phase.FIRST : Phase.OPEN;
    }

    private Rule rule() {
        Rule rule = connection.thread.rule();
        return rule == Rule.FENCE_FIRST && isLeftOut && !connection.isOfJobsDatabase ? Rule.FREE : rule;
    }

    private Object act(Phase phase, Rule rule, Kind kind, SentStatement sent) throws Exception {
        String sql = sent.sql();
        if (phase.hasFence()) {
            beforeFenced(sql);
        }
        return switch (StatementRules.actionFor(phase, rule, kind)) {
            case SEND -> sent.send().call();
            case SEND_SETTING -> sendSetting(sent);
            case SEND_BEGIN -> sendBegin(sent);
            case SEND_FREE -> sendFree(sent);
            case SEND_FENCED -> sendFenced(sent);
            case SEND_CONFIRMED -> sendConfirmed(sent);
            case WRAP -> wrap(rule, kind, sent);
            case WATCH -> watch(connection.probe(), rule, sent);
            case WATCH_IF_ASKABLE -> watchIfAskable(rule, kind, sent);
            case TRY -> tryOut(rule, sent);
            case FENCE -> fence(rule, kind, sent);
            case FENCE_IF_WRITABLE -> fenceIfWritable(rule, kind, sent);
            case REFUSE ->
                throw fence.failures.refuse(sql, connection.thread.whyRefused(connection.isOfJobsDatabase), null);
            case REFUSE_UNLESS_IDS -> refuseUnlessReservingIds(sent);
            case REFUSE_END -> throw fence.failures.refuse(sql, ENDS, null);
            case REFUSE_LOCK -> throw fence.failures.refuse(sql, LOCKS_OUT, null);
        };
    }

    // Transactions that SQL begins and ends.

    private Object sendBegin(SentStatement sent) throws Exception {
        real.setAutoCommit(false);
        hasBegunBySql = true;
        return sendSetting(sent);
    }

    /**
     * Ends a transaction that SQL has begun, if this statement would end it. Returns whether the statement does nothing
     * else.
     */
    private boolean endsTransactionOfSql(String sql) throws Exception {
        hasBegunBySql = hasBegunBySql && !real.getAutoCommit();
        if (!hasBegunBySql || SqlText.isScript(sql) || !SqlText.endsTransaction(sql, real)) {
            return false;
        }
        endAsSqlAsks(SqlText.begins(sql, "ROLLBACK", "ABORT"));
        return SqlText.begins(sql, "ROLLBACK", "ABORT", "COMMIT", "END");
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

    // Statements without the fence.

    private Object sendSetting(SentStatement sent) throws Exception {
        Object result = sent.send().call();
        noteSetting(sent.sql(), () -> {
            try (Statement again = real.createStatement()) {
                again.execute(sent.sql());
            }
        });
        return result;
    }

    /**
     * Remembers a setting that may end with the transaction, so that it can be made again if the guard restarts the
     * transaction. On PostgreSQL behind a pooler, every setting ends with the transaction.
     */
    void noteSetting(String sql, Lanes.Settings again) throws SQLException {
        if (!real.getAutoCommit()
                && (Dialect.of(real) == Dialect.POSTGRESQL
                        || SqlText.begins(sql, "SET TRANSACTION", "START", "BEGIN"))) {
            connection.noteSetting(again);
        }
    }

    private Object sendFree(SentStatement sent) throws Exception {
        // Check for earlier writes first. Afterwards the server could not tell them from this statement's own writes.
        connection.settle();
        connection.release(sent.sql());
        return sent.send().call();
    }

    private Object wrap(Rule rule, Kind kind, SentStatement sent) throws Exception {
        // Fetch all rows at once, because rows that are fetched later would be gone after the commit.
        Statement statement = Objects.requireNonNull(sent.jdbc());
        int fetchSize = statement.getFetchSize();
        statement.setFetchSize(0);
        real.setAutoCommit(false);
        try {
            Object result = act(Phase.READING, rule, kind, sent);
            connection.commit(Connection::commit);
            real.setAutoCommit(true);
            return result;
        } catch (SQLException | RuntimeException failure) {
            endWrapped(failure);
            if (rule != Rule.FENCE_FIRST
                    || !(failure instanceof SQLException answer && SqlFailures.needsAutoCommit(answer))) {
                throw failure;
            }
            LEAVES_FENCE.log(place(sent.sql()));
            return sent.send().call();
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
    private void endWrapped(Exception failure) throws SQLException {
        try {
            if (failure instanceof BatchUpdateException && connection.state() instanceof Fenced) {
                connection.commit(Connection::commit);
            }
        } catch (Exception aborted) {
            failure.addSuppressed(aborted);
        }
        if (connection.rollBackAfter(failure)) {
            real.setAutoCommit(true);
        }
    }

    private Object watch(WriteProbe probe, Rule rule, SentStatement sent) throws Exception {
        connection.watch(probe, rule, sent.sql());
        return sendTrapped(sent);
    }

    private Object watchIfAskable(Rule rule, Kind kind, SentStatement sent) throws Exception {
        WriteProbe probe = connection.probe();
        return probe == WriteProbe.NONE ? fence(rule, kind, sent) : watch(probe, rule, sent);
    }

    private Object tryOut(Rule rule, SentStatement sent) throws Exception {
        WriteProbe probe = connection.probe();
        connection.watch(probe, rule, sent.sql());
        if (!probe.prepareTrial()) {
            return refuseUnlessReservingIds(sent);
        }
        try {
            Object result = sendTrapped(sent);
            connection.settle();
            return result;
        } catch (SQLException failure) {
            if (SqlFailures.isLockTimeout(failure) || SqlFailures.needsAutoCommit(failure)) {
                connection.refuseUnlessReservingIds(sent.sql(), failure);
            }
            throw failure;
        }
    }

    private Object refuseUnlessReservingIds(SentStatement sent) throws Exception {
        connection.refuseUnlessReservingIds(sent.sql(), null);
        return sent.send().call();
    }

    // Statements behind the fence.

    private Object fence(Rule rule, Kind kind, SentStatement sent) throws Exception {
        connection.enterFence();
        return act(Phase.FENCED, rule, kind, sent);
    }

    private Object fenceIfWritable(Rule rule, Kind kind, SentStatement sent) throws Exception {
        return connection.enterFenceIfWritable()
                ? act(Phase.FENCED, rule, kind, sent)
                : watch(connection.probe(), rule, sent);
    }

    private void beforeFenced(String sql) throws SQLException {
        requireTenant(sql);
        if (SqlText.begins(sql, "SET", "RESET", "USE") || sql.contains("search_path")) {
            connection.beforeSetting();
        }
    }

    /** Refuses a statement that the work of the slot or piece means for another tenant than its transaction's. */
    void requireTenant(String sql) throws SQLException {
        String other = connection.isInOperation() ? fence.database.otherTenant.get() : null;
        if (other != null) {
            throw fence.refuseForTenant(sql, other);
        }
    }

    private Object sendFenced(SentStatement sent) throws Exception {
        ((Fenced) connection.state()).hiddenCommits().beforeStatement(sent.sql());
        return sendTrapped(sent);
    }

    private Object sendConfirmed(SentStatement sent) throws Exception {
        // The fence's row stays locked until the statement commits, and is locked again for a later commit.
        connection.confirm((Fenced) connection.state());
        LEAVES_FENCE.log(place(sent.sql()));
        Object result = sent.send().call();
        if (hasBegunBySql) {
            endAsSqlAsks(false);
        }
        return result;
    }

    private Object sendTrapped(SentStatement sent) throws Exception {
        CommitTrap trap = connection.trap(SqlText.isScript(sent.sql()));
        try (trap) {
            return sent.send().call();
        } catch (SQLException failure) {
            throw CommitTrap.hasCaught(failure) ? fence.failures.refuse(sent.sql(), ENDS, failure) : failure;
        }
    }

    private String place(String sql) {
        return "job=" + fence.run.job() + " statement=\"" + SqlText.beginning(sql) + "\"";
    }
}
