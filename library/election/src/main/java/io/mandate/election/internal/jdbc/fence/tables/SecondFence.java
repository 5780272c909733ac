package io.mandate.election.internal.jdbc.fence.tables;

import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.GuardLog;
import io.mandate.election.internal.jdbc.sql.PlPgSql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.internal.jdbc.sql.SqlName;
import io.mandate.election.internal.jdbc.sql.Transaction;
import io.mandate.election.spi.retry.LogText;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Looks for signs of a dangerous misconfiguration: writers of the same data use {@code mandate_fence} tables in two
 * different schemas, so neither table refuses the stale leaders of the other.
 *
 * <p>The guard's tables are in the named schema, or else where the connection finds them. So one writer that names a
 * schema and one that does not can miss each other. But a schema for each tenant looks much the same, so the evidence
 * decides what happens:
 *
 * <ul>
 *   <li>Setting up tables in a named schema leaves a <em>note</em> there: a row {@code " serves SCHEMA"} with the
 *       default schema of its connection. No resource begins with a space, so no guard takes the row for a fence.
 *   <li>Installing {@code GuardFunctions} or an {@code Enforcement} without a schema fails if it would create tables in
 *       a schema that a note names. It also fails if it would create them in PostgreSQL's default {@code public} while
 *       another schema has guard tables that do not seem to be a tenant's.
 *   <li>Everything else is a warning: tables that exist may be in use, and a guard cannot tell which data they protect.
 * </ul>
 */
public final class SecondFence {
    static final String NOTE = " serves ";

    /** The limit of other fence tables to search for a note. With a schema for each tenant, there can be very many. */
    static final int TABLES_MAX = 100;

    /**
     * The text of the warning, as a format string for both Java and PostgreSQL. Its arguments are this schema and the
     * other schema.
     */
    static final String WARNING = "the tables %1$s.mandate_fence and %2$s.mandate_fence do not fence each other: if"
            + " they guard the same data, stop the writers, drop one pair of tables, and name the schema of the other"
            + " in every guard, installation and enforcement";

    /** The text of the refusal, as a format string with the same arguments as {@link #WARNING}. */
    static final String REFUSAL = "the guard has the table %2$s.mandate_fence, and a second one in %1$s would not"
            + " refuse its stale terms: name the schema %2$s (--schema), or %1$s if that guards other data";

    private static final Logger LOG = GuardLog.of("SecondFence");

    /** The limit of remembered warnings. At the limit all are forgotten, and so may be logged again. */
    private static final int GIVEN_MAX = 1_024;

    private static final Set<String> GIVEN = ConcurrentHashMap.newKeySet();

    private SecondFence() {}

    /**
     * Leaves the note in a guard's existing tables, and logs a warning if there is a second fence table. It never
     * throws, because the guard works without this check.
     *
     * @param isNew whether the fence has just been created
     */
    static void survey(DataSource dataSource, @Nullable SqlName schema, boolean isNew) {
        try (Transaction transaction = Transaction.begin(dataSource, null)) {
            Connection connection = transaction.connection();
            Dialect dialect = Dialect.exactlyOf(connection);
            if (dialect == Dialect.POSTGRESQL) {
                report(connection, PlPgSql.run(connection, PostgresHome.surveying(schema, isNew)));
                transaction.commit();
            } else if (dialect == Dialect.MYSQL && schema != null) {
                warn(connection, new MySqlHome(connection).surveyNamed(schema));
            } else if (dialect == Dialect.MYSQL && isNew) {
                warn(connection, new MySqlHome(connection).surveyOwn(false));
            }
        } catch (SQLException failure) {
            LOG.debug("second-fence-not-sought cause=\"{}\"", LogText.escaped(SqlFailures.summary(failure)));
        }
    }

    /**
     * Warns or refuses before procedures are installed in the connection's own database on MySQL.
     *
     * @throws SQLException if the procedures would get a second fence table
     */
    public static void refuseOnMySql(DataSource dataSource) throws SQLException {
        try (Transaction transaction = Transaction.begin(dataSource, null)) {
            warn(transaction.connection(), new MySqlHome(transaction.connection()).surveyOwn(true));
        }
    }

    /** Logs the warning about a second fence table, if a {@link PostgresHome} block has raised one. */
    public static void report(Connection connection, List<SQLWarning> warnings) throws SQLException {
        Optional<String> problem = warnings.stream()
                .filter(warning -> PostgresHome.WARNING_STATE.equals(warning.getSQLState()))
                .map(SqlFailures::summary)
                .findFirst();
        warn(connection, problem);
    }

    /** Logs a problem only once for each database, because an application may set up a guard for each request. */
    private static void warn(Connection connection, Optional<String> problem) throws SQLException {
        if (GIVEN.size() >= GIVEN_MAX) {
            GIVEN.clear();
        }
        if (problem.isPresent() && GIVEN.add(connection.getMetaData().getURL() + " " + problem.get())) {
            LOG.warn("second-fence problem=\"{}\"", LogText.escaped(problem.get()));
        }
    }
}
