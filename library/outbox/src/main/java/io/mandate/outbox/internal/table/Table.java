package io.mandate.outbox.internal.table;

import io.mandate.election.internal.jdbc.pools.SpareConnections;
import io.mandate.election.internal.jdbc.sql.AutoCommit;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.Identifiers;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The table that an outbox polls, and the SQL in which the databases differ. Thread-safe. */
public final class Table {
    public static final String NAME = "mandate_outbox";

    /** The handler of the rows that are {@link State#DONE}, so that the index has all of them in the order of time. */
    static final String NO_HANDLER = "handler = '-'";

    static final String TOKEN = "CONCAT(id, '/', attempt)";

    /** How long a statement may wait for a row. */
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final int CREATIONS_MAX = 5;

    /** Uses a connection. */
    @FunctionalInterface
    public interface Work<T> {
        T with(Connection connection) throws SQLException;
    }

    final DataSource source;
    final Dialect dialect;
    final String schema;

    /** With its schema, so that no setting of a session leads elsewhere. */
    final String name;

    /** The database's clock, in milliseconds since 1970. */
    final String now;

    private final String role;

    /** The addresses under which the data source has led here. Some drivers report another one after a failover. */
    private final Set<String> addresses = ConcurrentHashMap.newKeySet();

    /** @param clock replaces the database's clock; null in production */
    Table(DataSource source, Connection connection, boolean creates, @Nullable String clock) throws SQLException {
        this.source = source;
        this.dialect = Dialect.exactlyOf(connection);
        if (!Set.of(Dialect.POSTGRESQL, Dialect.MYSQL, Dialect.H2).contains(dialect)) {
            throw new SQLException("it needs PostgreSQL, MySQL, MariaDB or H2, and not " + dialect);
        }
        requireTable(connection, creates);
        this.schema = Sql.of("SELECT " + schemaInReach())
                .rows(connection, TIMEOUT, row -> row.getString(1))
                .getFirst();
        this.name = Identifiers.of(connection).quoted(schema) + "." + NAME;
        this.role = SpareConnections.roleOf(connection);
        this.now = clock != null
                ? clock
                : switch (dialect) {
                    case POSTGRESQL -> "(extract(epoch FROM statement_timestamp()) * 1000)::bigint";
                    case MYSQL -> "(TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(3)) DIV 1000)";
                    default -> "CAST(EXTRACT(EPOCH FROM CURRENT_TIMESTAMP) * 1000 AS BIGINT)";
                };
        noteAddress(connection);
        // Fails on a server that lacks SKIP LOCKED, and for a login that may not write.
        updateUnlocked(Sql.of("due = due"), List.of("-"), Sql.of("")).write(connection, TIMEOUT);
    }

    public static Table open(DataSource source, boolean creates) throws SQLException {
        try (Connection connection = source.getConnection();
                var _ = AutoCommit.on(connection)) {
            return new Table(source, connection, creates, null);
        }
    }

    private void requireTable(Connection connection, boolean creates) throws SQLException {
        String script = "META-INF/mandate/outbox/" + dialect.name().toLowerCase(Locale.ROOT) + ".sql";
        for (int tries = 1; ; tries++) {
            try (Statement statement = connection.createStatement()) {
                try {
                    statement.execute("SELECT id FROM " + NAME + " WHERE 1 = 0");
                    return;
                } catch (SQLException missing) {
                    if (!creates || tries > CREATIONS_MAX) {
                        throw missing;
                    }
                    statement.execute(read(script));
                }
            } catch (SQLException failure) {
                if (!SqlFailures.isLostCreation(failure)) {
                    throw new SQLException(
                            "create its table by " + script + " of mandate-outbox: " + SqlFailures.summary(failure),
                            failure);
                }
            }
        }
    }

    private static String read(String script) {
        try (InputStream text = Objects.requireNonNull(Table.class.getResourceAsStream("/" + script))) {
            return new String(text.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Returns the expression for the schema in which a session finds the table by its plain name. */
    String schemaInReach() {
        return switch (dialect) {
            case POSTGRESQL ->
                "(SELECT nspname::text FROM pg_catalog.pg_namespace WHERE oid = (SELECT relnamespace FROM"
                        + " pg_catalog.pg_class WHERE oid = to_regclass('"
                        + NAME + "')))";
            case MYSQL -> "DATABASE()";
            default -> "CURRENT_SCHEMA";
        };
    }

    void noteAddress(Connection ofPoller) throws SQLException {
        addresses.add(addressOf(ofPoller));
    }

    boolean isAtAddressOf(Connection connection) throws SQLException {
        return addresses.contains(addressOf(connection));
    }

    private static String addressOf(Connection connection) throws SQLException {
        return String.valueOf(connection.getMetaData().getURL()).split("\\?", 2)[0];
    }

    /** Runs statements that each commit by themselves, so that a process that freezes among them holds no row. */
    public <T> T use(Work<T> work) throws SQLException {
        return use(source.getConnection(), work);
    }

    /** As {@link #use}, with a login beside the pool where its kind allows that. */
    public <T> T useBesidePool(Work<T> work) throws SQLException {
        Connection spare = SpareConnections.beside(source, () -> role);
        if (spare != null && !isAtAddressOf(spare)) {
            spare.close();
            return use(work);
        }
        return use(spare == null ? source.getConnection() : spare, work);
    }

    private static <T> T use(Connection opened, Work<T> work) throws SQLException {
        try (opened;
                var _ = AutoCommit.on(opened)) {
            return work.with(opened);
        }
    }

    /**
     * On PostgreSQL, the text is the same for many numbers of values, and the subquery hides them, so that it is
     * planned once.
     */
    Sql among(String column, List<String> values) {
        return dialect == Dialect.POSTGRESQL && values.size() > 1
                ? Sql.of(column + " = ANY ((SELECT string_to_array(?, ','))::text[])", String.join(",", values))
                : Sql.of(
                        column + " IN (" + String.join(", ", Collections.nCopies(values.size(), "?")) + ")",
                        values.toArray());
    }

    /** MySQL would otherwise scan a small table, and wait for each row that an open transaction has sent. */
    private String byId() {
        return dialect == Dialect.MYSQL ? name + " FORCE INDEX (PRIMARY)" : name;
    }

    /** @param condition is empty, or begins with AND */
    Sql update(Sql assignments, List<String> ids, Sql condition) {
        return Sql.of("UPDATE " + byId() + " SET ")
                .plus(assignments)
                .plus(" WHERE ")
                .plus(among("id", ids))
                .plus(condition);
    }

    Sql delete(List<String> ids, Sql condition) {
        return Sql.of("DELETE " + (dialect == Dialect.MYSQL ? name : "") + " FROM " + byId() + " WHERE ")
                .plus(among("id", ids))
                .plus(condition);
    }

    /**
     * As {@link #update}, but leaves out the rows that are locked. No assignment may read a column that another sets.
     */
    Sql updateUnlocked(Sql assignments, List<String> ids, Sql condition) {
        Sql unlocked = Sql.of("(SELECT id AS free FROM " + byId() + " WHERE ")
                .plus(among("id", ids))
                .plus(condition)
                .plus(" LIMIT " + ids.size() + " FOR UPDATE SKIP LOCKED)");
        return dialect == Dialect.MYSQL
                ? Sql.of("UPDATE ")
                        .plus(unlocked)
                        .plus(" unlocked STRAIGHT_JOIN " + byId() + " ON id = free SET ")
                        .plus(assignments)
                : Sql.of("UPDATE " + name + " SET ")
                        .plus(assignments)
                        .plus(" WHERE id IN ")
                        .plus(unlocked)
                        .plus(condition);
    }
}
