package io.mandate.election.guard.jdbc;

import io.mandate.election.guard.GuardException;
import io.mandate.election.internal.fence.Eviction;
import io.mandate.election.internal.fence.GuardSchema;
import io.mandate.election.internal.fence.TableCreation;
import io.mandate.election.internal.fence.TableDefinitions;
import io.mandate.election.internal.sql.Dialect;
import io.mandate.election.internal.sql.Sql;
import io.mandate.election.internal.sql.Transaction;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;

/**
 * Installs the database guard as stored routines, for programs in any language: functions for PostgreSQL, and
 * procedures for MySQL and MariaDB.
 *
 * <p>The routines apply the rules of {@link JdbcGuard} to the same tables, so leaders that use the routines and leaders
 * that use {@code JdbcGuard} fence each other. A program passes its term in the text form of
 * {@code io.mandate.election.spi.TermText}. This class is thread-safe.
 */
public enum GuardFunctions {
    /** The functions for PostgreSQL 11 and later. */
    POSTGRESQL(Dialect.POSTGRESQL, "postgresql.sql"),

    /** The procedures for MySQL and MariaDB. */
    MYSQL(Dialect.MYSQL, "mysql.sql");

    /** Ends each statement of the sources, whose bodies contain semicolons. */
    private static final String DELIMITER = "\n//\n";

    private static final String OF_EACH_PROCEDURE = "SQL SECURITY INVOKER";

    /** The key of an advisory lock: "mandate" in ASCII. */
    private static final long INSTALLATION_LOCK = 0x6D_616E_6461_7465L;

    private final Dialect dialect;
    private final String file;

    GuardFunctions(Dialect dialect, String file) {
        this.dialect = dialect;
        this.file = file;
    }

    /**
     * Creates or updates the routines in the default schema of the connections, and creates the guard's tables if they
     * are missing. Several processes may call this method at the same time.
     *
     * @throws GuardException if the database refuses, or is not PostgreSQL, MySQL or MariaDB
     */
    public static void install(DataSource dataSource) {
        try {
            GuardFunctions functions;
            try (Connection connection = dataSource.getConnection()) {
                functions = of(connection);
            }
            new TableCreation(dataSource, new GuardSchema(null)).run();
            try (Transaction transaction = Transaction.begin(dataSource, null)) {
                functions.create(transaction.connection());
                transaction.commit();
            }
            // A guard sees whether its connections come through Pgpool-II, and leaves a note for the functions.
            JdbcGuard.on(dataSource).resource("any").build().createTables();
        } catch (SQLException failure) {
            throw new GuardException("the guard's functions were not installed: " + failure.getMessage(), failure);
        }
    }

    /**
     * Deletes the expired fences of locks that have a key. A {@link JdbcGuard} deletes them in the background, but the
     * routines cannot, so call this method regularly if all writers use the routines.
     *
     * @throws GuardException if the database refuses
     */
    public static void purge(DataSource dataSource) {
        try {
            // A purge covers all resources, whichever one its guard has.
            JdbcGuard.on(dataSource).resource("any").build().purge();
        } catch (SQLException failure) {
            throw new GuardException("the expired fences were not all deleted: " + failure.getMessage(), failure);
        }
    }

    /**
     * Returns a script for Flyway, psql or mysql that creates the tables and the routines. The script is safe to run
     * again.
     */
    public String script() {
        return this == MYSQL ? "DELIMITER //\n" + joined(DELIMITER) + "DELIMITER ;\n" : joined(";\n");
    }

    /** Returns the statements of {@link #script} as a Liquibase changelog in formatted SQL. */
    public String liquibaseChangelog() {
        return "--liquibase formatted sql\n--changeset mandate:functions runOnChange:true "
                + (this == MYSQL ? "endDelimiter://\n" + joined(DELIMITER) : "splitStatements:false\n" + joined(";\n"));
    }

    private String joined(String delimiter) {
        TableDefinitions tables = new TableDefinitions(dialect);
        return Stream.concat(
                        Stream.of(tables.fence(TableDefinitions.FENCE), tables.operations(TableDefinitions.OPERATIONS)),
                        statements().stream())
                .collect(Collectors.joining(delimiter, "", delimiter));
    }

    private static GuardFunctions of(Connection connection) throws SQLException {
        Dialect dialect = Dialect.exactlyOf(connection);
        for (GuardFunctions functions : values()) {
            if (functions.dialect == dialect) {
                return functions;
            }
        }
        String product = dialect == Dialect.COCKROACHDB
                ? "CockroachDB"
                : connection.getMetaData().getDatabaseProductName();
        throw new SQLFeatureNotSupportedException(
                "they exist for PostgreSQL, MySQL and MariaDB, and this is " + product + "; use JdbcGuard there");
    }

    private void create(Connection connection) throws SQLException {
        if (this == POSTGRESQL) {
            execute(connection, List.of("SELECT pg_advisory_xact_lock(" + INSTALLATION_LOCK + ")"));
            execute(connection, statements());
            return;
        }
        execute(connection, List.of("DO GET_LOCK('mandate_functions', 60)"));
        try {
            // Procedures are replaced by dropping them, which takes their grants and fails the calls meanwhile.
            if (!areCurrent(connection)) {
                execute(connection, statements());
            }
        } finally {
            execute(connection, List.of("DO RELEASE_LOCK('mandate_functions')"));
        }
    }

    private boolean areCurrent(Connection connection) throws SQLException {
        long current = Sql.of(
                        "SELECT COUNT(*) FROM information_schema.routines WHERE routine_schema = DATABASE()"
                                + " AND routine_comment = ?",
                        edition(source()))
                .rows(connection, Sql.UNTIMED, row -> row.getLong(1))
                .get(0);
        return current
                == statements().stream()
                        .filter(sql -> sql.contains(OF_EACH_PROCEDURE))
                        .count();
    }

    private static void execute(Connection connection, List<String> statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.setEscapeProcessing(false);
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    private List<String> statements() {
        String source = source();
        String marked = source.replace(OF_EACH_PROCEDURE, OF_EACH_PROCEDURE + " COMMENT '" + edition(source) + "'");
        return Stream.of(marked.split(DELIMITER, -1))
                .filter(sql -> !sql.isBlank())
                .toList();
    }

    private static String edition(String source) {
        return "Mandate " + HexFormat.of().formatHex(Eviction.hash(source), 0, 8);
    }

    private String source() {
        try (InputStream text = GuardFunctions.class.getResourceAsStream("/META-INF/mandate/functions/" + file)) {
            return new String(Objects.requireNonNull(text, file).readAllBytes(), StandardCharsets.UTF_8)
                    .replace("\r\n", "\n");
        } catch (IOException damagedJar) {
            throw new UncheckedIOException(damagedJar);
        }
    }
}
