package io.mandate.election.internal.jdbc.runs;

import io.mandate.election.Term;
import io.mandate.election.guard.GuardedAction;
import io.mandate.election.internal.jdbc.fence.FenceTable;
import io.mandate.election.internal.jdbc.fence.GuardSchema;
import io.mandate.election.internal.jdbc.fence.JdbcGuardOptions;
import io.mandate.election.internal.jdbc.fence.postgres.PostgresServer;
import io.mandate.election.internal.jdbc.fence.transaction.Lanes.Settings;
import io.mandate.election.internal.jdbc.pools.SpareConnections;
import io.mandate.election.internal.jdbc.sessions.FormerLeaders;
import io.mandate.election.internal.jdbc.sessions.SessionFence;
import io.mandate.election.internal.jdbc.sessions.SparedSessions;
import io.mandate.election.internal.jdbc.sql.AutoCommit;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.DriverInternals;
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
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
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
    private static final String ROLE_OF_LOGIN = "none";

    private record Place(String url, @Nullable SqlName schema) {}

    private final WatchedDataSource dataSource;
    private final JdbcGuardOptions options;

    /** The token of the last term that has looked in each database and schema. */
    private final Recent<Place, Long> places = new Recent<>(PLACES_MAX);

    private volatile long tokenBesidePool = -1;

    Predecessors(WatchedDataSource dataSource, JdbcGuardOptions options) {
        this.dataSource = dataSource;
        this.options = options;
    }

    /**
     * Ends the predecessors' transactions and sessions, on the given connection. Its transaction is rolled back, and
     * begun again with the settings.
     */
    void end(Term term, Connection connection, List<Settings> settings) throws SQLException {
        if (!isWanted(connection)) {
            return;
        }
        try {
            Place place = placeOf(connection);
            rollBack(connection);
            endIn(place, term, connection);
        } catch (SQLException | RuntimeException failure) {
            logFailure(failure);
        }
        rollBack(connection);
        Settings.restoreAll(settings);
    }

    /**
     * As {@link #end}, unless this term has done that in the connection's database and schema, or a transaction may be
     * open. It takes no second connection, because readers that each wait for one could deadlock the pool.
     */
    void endAtFirstUse(Term term, Connection connection) throws SQLException {
        if (!isWanted(connection) || !isIdle(connection)) {
            return;
        }
        try (AutoCommit idle = AutoCommit.on(connection)) {
            Place place = placeOf(idle.connection());
            if (!Objects.equals(places.get(place), term.token())) {
                endIn(place, term, connection);
            }
        } catch (SQLException | RuntimeException failure) {
            logFailure(failure);
        }
    }

    private static boolean isIdle(Connection connection) throws SQLException {
        return connection.getAutoCommit()
                || Boolean.FALSE.equals(DriverInternals.askForTransaction(DriverInternals.physical(connection)));
    }

    /**
     * As {@link #end}, for a transaction that must stay as it is, because a wrapper may have chosen the tenant in it.
     *
     * @param source gives a second connection
     */
    void endBeside(Term term, Connection connection, DataSource source) throws SQLException {
        if (!isWanted(connection) || !mayAskInTransaction(connection)) {
            return;
        }
        try {
            Place place = placeOf(connection);
            if (Objects.equals(places.get(place), term.token())) {
                return;
            }
            places.put(place, term.token());
            Connection spare = SpareConnections.besideExhausted(source, () -> SpareConnections.roleOf(connection));
            try (Connection other = spare == null ? source.getConnection() : spare) {
                // A data source with a single connection has given the same one.
                if (DriverInternals.physical(other) != DriverInternals.physical(connection)) {
                    rollBack(other);
                    endIn(place, term, other);
                }
            }
        } catch (SQLException | RuntimeException failure) {
            logFailure(failure);
        }
    }

    /**
     * As {@link #end}, once for each term, on a login beside the pool if that is exhausted. The application's requests
     * may have filled the pool while they wait for a predecessor's locks.
     */
    void endIfPoolIsExhausted(Term term) {
        if (!options.endsStaleTransactions() || tokenBesidePool == term.token()) {
            return;
        }
        try (Connection spare = SpareConnections.besideExhausted(dataSource.unwatched(), () -> ROLE_OF_LOGIN)) {
            if (spare != null && isWanted(spare)) {
                tokenBesidePool = term.token();
                shutOut(placeOf(spare), term, spare);
            }
        } catch (SQLException | RuntimeException failure) {
            logFailure(failure);
        }
    }

    /**
     * As {@link #end}, for a run that waits for a permit. A failure is left to the run's own use of the database.
     *
     * @param withConnection runs work on a connection that is not watched
     */
    void endWithoutTurn(Term term, GuardedAction<GuardedAction<Connection>> withConnection) {
        try {
            if (options.endsStaleTransactions()) {
                withConnection.run(connection -> end(term, connection, List.of()));
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (Exception failure) {
            logFailure(failure);
        }
    }

    private boolean isWanted(Connection connection) throws SQLException {
        return options.endsStaleTransactions() && CAN_END_SESSIONS.contains(Dialect.of(connection));
    }

    /**
     * A product that only speaks PostgreSQL's protocol may fail the question for the schema, and with it the
     * transaction.
     */
    private static boolean mayAskInTransaction(Connection connection) throws SQLException {
        return Dialect.of(connection) != Dialect.POSTGRESQL || PostgresServer.showsLocksTo(connection);
    }

    /** Names the schema, because the settings that have chosen it may end with the transaction. */
    private Place placeOf(Connection connection) throws SQLException {
        String home = options.schema() == null ? SessionFence.homeOf(connection) : null;
        return new Place(MySqlSession.url(connection), home == null ? options.schema() : new SqlName(home, true));
    }

    private static void rollBack(Connection connection) throws SQLException {
        if (!connection.getAutoCommit()) {
            connection.rollback();
        }
    }

    /** A layer or a compatible product may reject these statements, and still run the job. */
    private static void logFailure(Exception failure) {
        LOG.debug("stale-transaction-look-failed cause=\"{}\"", LogText.escaped(SqlFailures.summary(failure)));
    }

    private void endIn(Place place, Term term, Connection connection) throws SQLException {
        places.put(place, term.token());
        shutOut(place, term, connection);
    }

    private void shutOut(Place place, Term term, Connection connection) throws SQLException {
        try (AutoCommit idle = AutoCommit.on(connection)) {
            boolean wasReadOnly = connection.isReadOnly();
            if (wasReadOnly) {
                connection.setReadOnly(false);
            }
            try {
                FenceTable table = FenceTable.of(idle.connection(), new GuardSchema(place.schema), options);
                FormerLeaders.endTransactions(table, term);
                FormerLeaders.endSessions(table, term, dataSource);
                if (options.schema() == null) {
                    FormerLeaders.endInOtherSchemas(
                            table, term, !SparedSessions.of(dataSource).areSpared());
                }
            } finally {
                if (wasReadOnly) {
                    connection.setReadOnly(true);
                }
            }
        }
    }
}
