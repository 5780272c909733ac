package io.mandate.election.guard.jdbc;

import io.mandate.election.guard.GuardException;
import io.mandate.election.internal.jdbc.fence.Eviction;
import io.mandate.election.internal.jdbc.fence.GuardSchema;
import io.mandate.election.internal.jdbc.fence.TableDefinitions;
import io.mandate.election.internal.jdbc.fence.tables.MySqlHome;
import io.mandate.election.internal.jdbc.fence.tables.PostgresHome;
import io.mandate.election.internal.jdbc.fence.tables.SecondFence;
import io.mandate.election.internal.jdbc.fence.tables.TableCreation;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.PlPgSql;
import io.mandate.election.internal.jdbc.sql.Sql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.internal.jdbc.sql.SqlName;
import io.mandate.election.internal.jdbc.sql.Transaction;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Installs the database guard as stored routines, for programs in any language: functions for PostgreSQL, and
 * procedures for MySQL and MariaDB.
 *
 * <p>The routines apply the rules of {@link JdbcGuard} to the same tables, so leaders that use the routines and leaders
 * that use {@code JdbcGuard} fence each other. A program passes its term in the text form of
 * {@code io.mandate.election.spi.TermText}. This class is thread-safe.
 *
 * @apiNote For applications.
 */
public enum GuardFunctions {
    /** The functions for PostgreSQL 11 and later. */
    POSTGRESQL(Dialect.POSTGRESQL, "postgresql.sql"),

    /** The procedures for MySQL and MariaDB. */
    MYSQL(Dialect.MYSQL, "mysql.sql");

    /**
     * The delimiter between the statements in the SQL files. A semicolon would not do, because the bodies of the
     * routines contain semicolons.
     */
    private static final String DELIMITER = "\n//\n";

    private static final String OF_EACH_PROCEDURE = "SQL SECURITY INVOKER";

    /** The key of the PostgreSQL advisory lock that serializes installations: "mandate" in ASCII. */
    private static final long INSTALLATION_LOCK = 0x6D_616E_6461_7465L;

    private static final Pattern BEFORE_ROUTINE =
            Pattern.compile("(?m)^(DROP|CREATE) (PROCEDURE|FUNCTION) (IF EXISTS )?");

    /**
     * Pins the search path if its "$user" entry has resolved to the installer's schema. The functions keep the search
     * path that they were created with, and for other roles "$user" would resolve to another schema. Otherwise the path
     * is unchanged, so that a role with its own tables finds them as its guards do.
     */
    private static final String KEEP_OWN_SCHEMA = """
            IF current_user = ANY (current_schemas(false)) THEN
              PERFORM set_config('search_path', (SELECT string_agg(quote_ident(name), ', ' ORDER BY place)
                FROM unnest(current_schemas(false)) WITH ORDINALITY path(name, place)), true);
            END IF;
            """;

    private final Dialect dialect;
    private final String file;

    GuardFunctions(Dialect dialect, String file) {
        this.dialect = dialect;
        this.file = file;
    }

    /**
     * Creates or updates the routines in the default schema of the connections. They use the guard's tables that the
     * connections find, as a {@link JdbcGuard} without a schema does, and missing tables are created. Several processes
     * may call this method at the same time.
     *
     * <p>If the routines and a {@code JdbcGuard} used tables in different schemas, they would not fence each other. So
     * this method refuses to create the tables if a guard that names another schema has
     * {@linkplain JdbcGuard#createTables set itself up} from the same default schema, or if they would be in
     * PostgreSQL's {@code public} while another schema has the tables but not the routines. In these cases, call
     * {@link #install(DataSource, String)} with the schema of the existing tables. In other doubtful cases, it logs the
     * warning {@code second-fence}.
     *
     * @throws GuardException if the database refuses, or is not PostgreSQL, MySQL or MariaDB, or in the cases above
     */
    public static void install(DataSource dataSource) {
        installIn(dataSource, null);
    }

    /**
     * Installs as {@link #install(DataSource)} does, but with the routines and the tables in the given schema. Programs
     * call the routines by that schema, as in {@code ops.mandate_fence(…)}.
     *
     * @param schema an existing schema, or a database on MySQL, as in {@link JdbcGuardBuilder#schema}
     * @throws IllegalArgumentException if the name of the schema is invalid
     * @throws GuardException if the database refuses, or is not PostgreSQL, MySQL or MariaDB
     */
    public static void install(DataSource dataSource, String schema) {
        installIn(dataSource, SqlName.parse("schema", schema));
    }

    /**
     * Deletes the expired fences of locks that have a key. A {@link JdbcGuard} deletes them in the background, but the
     * routines cannot, so call this method regularly if all writers use the routines.
     *
     * @throws GuardException if the database refuses
     */
    public static void purge(DataSource dataSource) {
        purgeBy(JdbcGuard.on(dataSource));
    }

    /**
     * Purges as {@link #purge(DataSource)} does, but in the tables of the given schema.
     *
     * @throws IllegalArgumentException if the name of the schema is invalid
     * @throws GuardException if the database refuses
     */
    public static void purge(DataSource dataSource, String schema) {
        purgeBy(JdbcGuard.on(dataSource).schema(schema));
    }

    /**
     * Returns a script for Flyway, psql or mysql that does what {@link #install(DataSource)} does. The script is safe
     * to run again.
     */
    public String script() {
        return scriptFor(null);
    }

    /**
     * Returns a script that does what {@link #install(DataSource, String)} does.
     *
     * @throws IllegalArgumentException if the name of the schema is invalid
     */
    public String script(String schema) {
        return scriptFor(SqlName.parse("schema", schema));
    }

    /** Returns the statements of {@link #script()} as a Liquibase changelog in formatted SQL. */
    public String liquibaseChangelog() {
        return changelogFor(null);
    }

    /**
     * Returns the statements of {@link #script(String)} as a Liquibase changelog in formatted SQL.
     *
     * @throws IllegalArgumentException if the name of the schema is invalid
     */
    public String liquibaseChangelog(String schema) {
        return changelogFor(SqlName.parse("schema", schema));
    }

    private static void installIn(DataSource dataSource, @Nullable SqlName schema) {
        try {
            GuardFunctions functions;
            try (Connection connection = dataSource.getConnection()) {
                functions = of(connection);
            }
            if (functions == POSTGRESQL) {
                functions.createFunctions(dataSource, schema);
            } else {
                functions.createProcedures(dataSource, schema);
            }
        } catch (SQLException failure) {
            throw new GuardException(
                    "the guard's functions were not installed: " + SqlFailures.summary(failure), failure);
        }
    }

    private static void purgeBy(JdbcGuardBuilder guard) {
        try {
            // The name does not matter, because a purge covers all resources.
            guard.resource("any").build().purge();
        } catch (SQLException failure) {
            throw new GuardException("the expired fences were not all deleted: " + failure.getMessage(), failure);
        }
    }

    private String scriptFor(@Nullable SqlName schema) {
        return this == MYSQL ? "DELIMITER //\n" + mySqlScript(schema) + "DELIMITER ;\n" : postgresBlock(schema);
    }

    private String changelogFor(@Nullable SqlName schema) {
        return "--liquibase formatted sql\n--changeset mandate:functions runOnChange:true "
                + (this == MYSQL
                        ? "endDelimiter://\n" + mySqlScript(schema)
                        : "splitStatements:false\n" + postgresBlock(schema));
    }

    /**
     * Returns the installation as a single statement, so that a refusal stops all of it and the search path is
     * restored, whichever tool runs it.
     */
    private String postgresBlock(@Nullable SqlName schema) {
        return "DO $mandate$\nDECLARE\n  home regnamespace;\n  path_before text := current_setting('search_path');\n"
                + "BEGIN\nPERFORM pg_advisory_xact_lock(" + INSTALLATION_LOCK + ");\n"
                + PostgresHome.creating(schema == null ? null : PlPgSql.requireShort(schema), true)
                + (schema == null ? KEEP_OWN_SCHEMA : "PERFORM set_config('search_path', home::text, true);\n")
                + String.join(";\n", statements())
                + ";\nPERFORM set_config('search_path', path_before, true);\nEND\n$mandate$;\n";
    }

    private String mySqlScript(@Nullable SqlName schema) {
        TableDefinitions tables = new TableDefinitions(dialect);
        List<String> all = new ArrayList<>(schema == null ? MySqlHome.refusal() : List.of());
        all.add(tables.fence(prefix(schema) + TableDefinitions.FENCE));
        all.add(tables.operations(prefix(schema) + TableDefinitions.OPERATIONS));
        if (schema != null) {
            all.add(MySqlHome.note(schema));
        }
        all.addAll(procedures(schema));
        return String.join(DELIMITER, all) + DELIMITER;
    }

    /**
     * Returns the statements, with each routine's name qualified by the schema. That suffices, because a procedure
     * finds tables and other procedures in its own database. A USE statement would stay in effect after the migration.
     */
    private List<String> procedures(@Nullable SqlName schema) {
        String qualified = "$0" + Matcher.quoteReplacement(prefix(schema));
        return statements().stream()
                .map(sql -> BEFORE_ROUTINE.matcher(sql).replaceFirst(qualified))
                .toList();
    }

    private static String prefix(@Nullable SqlName schema) {
        return schema == null ? "" : MySqlHome.quoted(schema.text()) + ".";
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
                "the routines need PostgreSQL, MySQL or MariaDB, and this is " + product + "; use JdbcGuard there");
    }

    private void createFunctions(DataSource dataSource, @Nullable SqlName schema) throws SQLException {
        String block = postgresBlock(schema);
        try (Transaction transaction = Transaction.begin(dataSource, null)) {
            SecondFence.report(transaction.connection(), PlPgSql.run(transaction.connection(), block));
            transaction.commit();
        }
        // Let a JdbcGuard check for Pgpool-II, which the functions cannot detect. The guard records its finding in the
        // fence table, where the functions read it.
        JdbcGuardBuilder guard = JdbcGuard.on(dataSource).resource("any");
        (schema == null ? guard : guard.schema(schema.toString())).build().createTables();
    }

    private void createProcedures(DataSource dataSource, @Nullable SqlName schema) throws SQLException {
        if (schema == null) {
            SecondFence.refuseOnMySql(dataSource);
        }
        new TableCreation(dataSource, new GuardSchema(schema)).run();
        try (Transaction transaction = Transaction.begin(dataSource, null)) {
            Connection connection = transaction.connection();
            execute(connection, List.of("DO GET_LOCK('mandate_functions', 60)"));
            try {
                // Replace only outdated procedures: dropping a procedure removes its grants, and calls fail until it
                // exists again.
                if (!areCurrent(connection, schema)) {
                    execute(connection, procedures(schema));
                }
            } finally {
                execute(connection, List.of("DO RELEASE_LOCK('mandate_functions')"));
            }
            transaction.commit();
        }
    }

    private boolean areCurrent(Connection connection, @Nullable SqlName schema) throws SQLException {
        long current = Sql.of(
                        "SELECT COUNT(*) FROM information_schema.routines WHERE routine_comment = ?", edition(source()))
                .plus(" AND routine_schema = ")
                .plus(schema == null ? Sql.of("DATABASE()") : Sql.of("?", schema.text()))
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
