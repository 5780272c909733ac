package io.mandate.election.internal.jdbc.runs;

import io.mandate.election.Term;
import io.mandate.election.guard.GuardedAction;
import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.GuardSchema;
import io.mandate.election.internal.jdbc.fence.JdbcGuardOptions;
import io.mandate.election.internal.jdbc.fence.marks.FormerLeaders;
import io.mandate.election.internal.jdbc.fence.marks.SessionFence;
import io.mandate.election.internal.jdbc.fence.transaction.Lanes.Settings;
import io.mandate.election.internal.jdbc.sql.AutoCommit;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.MySqlSession;
import io.mandate.election.internal.jdbc.sql.Recent;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.internal.jdbc.sql.SqlName;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import io.mandate.election.spi.retry.LogText;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends what former leaders of a job's election have open, in the database or schema of one of the job's connections.
 * Their locks would otherwise block this job for as long as they are frozen. Thread-safe.
 */
final class Predecessors {
    private static final Logger LOG = LoggerFactory.getLogger(RunLog.of("Predecessors"));

    private static final Set<Dialect> CAN_END_SESSIONS = Set.of(Dialect.POSTGRESQL, Dialect.MYSQL, Dialect.H2);
    private static final int PLACES_MAX = 4_096;

    private final WatchedDataSource dataSource;
    private final JdbcGuardOptions options;

    /** The token of the last term that has looked in each database and schema. */
    private final Recent<String, Long> places = new Recent<>(PLACES_MAX);

    Predecessors(WatchedDataSource dataSource, JdbcGuardOptions options) {
        this.dataSource = dataSource;
        this.options = options;
    }

    /**
     * Ends the predecessors' transactions and sessions. The connection has auto-commit, or a transaction that has done
     * nothing but apply the settings, and is left so.
     */
    void end(Term term, Connection connection, List<Settings> settings) throws SQLException {
        look(term, connection, settings, true);
    }

    /** As {@link #end}, unless this term has done that in the connection's database and schema. */
    void endAtFirstUse(Term term, Connection connection, List<Settings> settings) throws SQLException {
        look(term, connection, settings, false);
    }

    /** As {@link #end}, for a run that waits for its turn. A failure is left to the run's own use of the database. */
    void endWithoutTurn(Term term, GuardedAction<GuardedAction<Connection>> withConnection) {
        try {
            if (options.endsStaleTransactions()) {
                RunThread.unwatched(() -> {
                    withConnection.run(connection -> end(term, connection, List.of()));
                    return term;
                });
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (Exception failure) {
            logFailure(failure);
        }
    }

    /** As {@link #endWithoutTurn}, on a connection that is opened here. */
    void endOnNew(Term term, Callable<Connection> open) {
        endWithoutTurn(term, work -> {
            try (Connection connection = open.call()) {
                work.run(connection);
            }
        });
    }

    private void look(Term term, Connection connection, List<Settings> settings, boolean again) throws SQLException {
        if (!options.endsStaleTransactions() || !CAN_END_SESSIONS.contains(Dialect.of(connection))) {
            return;
        }
        try {
            // Name the schema, because the settings that have chosen it may end with the transaction.
            String home = options.schema() == null ? SessionFence.homeOf(connection) : null;
            String place = MySqlSession.url(connection) + " " + home;
            if (again || !Objects.equals(places.get(place), term.token())) {
                places.put(place, term.token());
                rollBack(connection);
                endIn(new GuardSchema(home == null ? options.schema() : new SqlName(home, true)), term, connection);
            }
        } catch (SQLException | RuntimeException failure) {
            // A layer or a compatible product may reject these statements, and still run the job.
            logFailure(failure);
        }
        rollBack(connection);
        Settings.restoreAll(settings);
    }

    private static void rollBack(Connection connection) throws SQLException {
        if (!connection.getAutoCommit()) {
            connection.rollback();
        }
    }

    private static void logFailure(Exception failure) {
        LOG.debug("stale-transaction-look-failed cause=\"{}\"", LogText.escaped(SqlFailures.summary(failure)));
    }

    private void endIn(GuardSchema schema, Term term, Connection connection) throws SQLException {
        try (AutoCommit idle = AutoCommit.on(connection)) {
            boolean wasReadOnly = connection.isReadOnly();
            if (wasReadOnly) {
                connection.setReadOnly(false);
            }
            try {
                FenceTable table = FenceTable.of(idle.connection(), schema, options);
                FormerLeaders.endTransactions(table, term);
                FormerLeaders.endSessions(table, term, dataSource.unwatched());
            } finally {
                if (wasReadOnly) {
                    connection.setReadOnly(true);
                }
            }
        }
    }
}
