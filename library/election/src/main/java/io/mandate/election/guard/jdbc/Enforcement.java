package io.mandate.election.guard.jdbc;

import io.mandate.election.guard.Guard;
import io.mandate.election.guard.GuardException;
import io.mandate.election.internal.jdbc.fence.JdbcGuardOptions;
import io.mandate.election.internal.jdbc.fence.tables.SecondFence;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.GuardLog;
import io.mandate.election.internal.jdbc.sql.PlPgSql;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.internal.jdbc.sql.SqlName;
import io.mandate.election.internal.jdbc.sql.TableNames;
import io.mandate.election.internal.jdbc.sql.Transaction;
import io.mandate.election.spi.retry.LogText;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLWarning;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Makes PostgreSQL refuse writes to a table from transactions that have not passed the fence of a {@link JdbcGuard}.
 *
 * <pre>{@code
 * Enforcement.on("invoice").resource("invoices").apply(dataSource);
 * }</pre>
 *
 * <p>Triggers refuse such an INSERT, UPDATE, DELETE, MERGE, COPY or TRUNCATE with SQLState {@value #SQL_STATE}. The
 * triggers protect against mistakes; they do not stop the table's owner, or a user who deliberately bypasses them. To
 * write without a guard, a migration or an administrator begins its transaction with {@code SELECT
 * set_config('mandate.unguarded', txid_current()::text, true)}.
 *
 * <p>Enforcement needs PostgreSQL 13 or later; other databases are refused. Each setter throws an
 * {@link IllegalArgumentException} for a value out of its bounds. This class is not thread-safe.
 *
 * @apiNote For applications.
 */
public final class Enforcement {
    /** The SQLState of a refused write. */
    public static final String SQL_STATE = "P0M10";

    private static final Logger LOG = GuardLog.of("Enforcement");

    /**
     * The most resources and prefixes for one table. The limit is low because the trigger tests each name for every
     * statement. One prefix can cover any number of resources.
     */
    private static final int RESOURCES_MAX = 100;

    /**
     * How long the DDL waits for a table's lock by default. The table's writers queue behind the waiting DDL, so it
     * must give up well before their own lock timeout.
     */
    private static final Duration LOCK_TIMEOUT_DEFAULT = Duration.ofSeconds(3);

    private final String written;
    private final List<SqlName> table;
    private final SortedSet<String> resources = new TreeSet<>();
    private final SortedSet<String> prefixes = new TreeSet<>();
    private @Nullable SqlName schema;
    private boolean warnsOnly;
    private Duration lockTimeout = LOCK_TIMEOUT_DEFAULT;

    private Enforcement(String table) {
        this.written = table;
        this.table = TableNames.path(table);
        this.table.forEach(PlPgSql::requireShort);
    }

    /**
     * Returns an enforcement for the given table, which also covers its partitions and the tables that inherit from it.
     * The database is not changed until {@link #apply} is called.
     *
     * @param table the name of the table, in the form that {@link JdbcRow#of} takes
     */
    public static Enforcement on(String table) {
        return new Enforcement(table);
    }

    /**
     * Adds a resource whose fence permits writes to the table. A transaction needs to pass the fence of only one of the
     * resources. A table can have up to {@value #RESOURCES_MAX} resources and prefixes together.
     */
    public Enforcement resource(String name) {
        return add(resources, "name of a resource", name);
    }

    /**
     * Adds all resources whose names begin with the prefix, such as {@code "orders-"} for the resources of partitions
     * or keys. The fence of any such resource permits writes to every row of the table.
     */
    public Enforcement resourcePrefix(String prefix) {
        return add(prefixes, "prefix of resources", prefix);
    }

    /**
     * Sets the schema of the guard's tables, as in {@link JdbcGuardBuilder#schema}. By default, the connection's search
     * path finds the tables. Missing tables are then not created if another schema has guard tables that are probably
     * the intended ones; see {@link GuardFunctions#install(DataSource)}.
     */
    public Enforcement schema(String name) {
        this.schema = PlPgSql.requireShort(SqlName.parse("schema", name));
        return this;
    }

    /**
     * Sets whether unguarded writes only raise a warning instead of failing; the default is false. The warning appears
     * in the server's log and on the statement.
     */
    public Enforcement warnOnly(boolean warn) {
        this.warnsOnly = warn;
        return this;
    }

    /**
     * Sets how long applying or removing the enforcement waits for the lock on each table, from 1 ms to one hour. The
     * default is 3 s.
     */
    public Enforcement lockTimeout(Duration timeout) {
        if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(JdbcGuardOptions.LOCK_TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException("a lock timeout of " + timeout
                    + " is not between 1 ms and an hour: set how long the table's users may be blocked");
        }
        this.lockTimeout = timeout;
        return this;
    }

    /**
     * Installs this enforcement in one transaction, replacing any previous enforcement of the table, and creates the
     * guard's tables if they are missing. If the same enforcement is already installed, this method locks no table and
     * needs no ownership, so every instance may call it at start-up.
     *
     * <p>If a partition or a cascading foreign key was added since the last call, this method adds the trigger that it
     * needs; the existing triggers already refuse its unguarded writes. If this user may not add that trigger, or the
     * table is busy, this method logs {@code enforcement-incomplete} and returns.
     *
     * @throws IllegalStateException if neither a resource nor a prefix was added
     * @throws GuardException if the database refuses the change, or is not PostgreSQL
     */
    public void apply(DataSource dataSource) {
        run(dataSource, applyingBlock());
    }

    /**
     * Removes the table's enforcement, whichever resources it names. Has no effect if the table has no enforcement.
     *
     * @throws GuardException if the database refuses the change, or is not PostgreSQL
     */
    public void remove(DataSource dataSource) {
        run(dataSource, EnforcementSql.remove(table, lockTimeout));
    }

    /**
     * Returns the SQL that {@link #apply} runs, as a script for Flyway, Liquibase or psql.
     *
     * @throws IllegalStateException if neither a resource nor a prefix was added
     */
    public String applySql() {
        return migration(applyingBlock());
    }

    /** Returns the SQL that {@link #remove} runs, as a script for Flyway, Liquibase or psql. */
    public String removeSql() {
        return migration(EnforcementSql.remove(table, lockTimeout));
    }

    private Enforcement add(SortedSet<String> names, String what, String name) {
        Guard.requireName(what, name);
        if (!names.contains(name) && resources.size() + prefixes.size() == RESOURCES_MAX) {
            throw new IllegalArgumentException("table " + written + " has " + RESOURCES_MAX
                    + " resources and prefixes, and cannot have '" + name + "' too: name their common prefix");
        }
        names.add(name);
        return this;
    }

    private String applyingBlock() {
        if (resources.isEmpty() && prefixes.isEmpty()) {
            throw new IllegalStateException(
                    "no fence would permit writes to table " + written + ": name a resource, or a prefix of resources");
        }
        return EnforcementSql.apply(
                table, schema, List.copyOf(resources), List.copyOf(prefixes), warnsOnly, lockTimeout);
    }

    /**
     * Prepends a Liquibase header, without which Liquibase would split the block at its semicolons. Other tools read
     * the header as a comment.
     */
    private static String migration(String block) {
        return "--liquibase formatted sql\n--changeset mandate:enforcement-" + Integer.toHexString(block.hashCode())
                + " splitStatements:false\n" + block;
    }

    private void run(DataSource dataSource, String block) {
        try {
            try (Connection connection = dataSource.getConnection()) {
                requirePostgres(connection);
            }
            // Use READ COMMITTED: this call may wait for a concurrent call, and an older snapshot would hide the
            // triggers that the concurrent call has created.
            try (Transaction transaction = Transaction.begin(dataSource, Connection.TRANSACTION_READ_COMMITTED)) {
                List<SQLWarning> warnings = PlPgSql.run(transaction.connection(), block);
                SecondFence.report(transaction.connection(), warnings);
                warnings.stream()
                        .filter(warning -> EnforcementSql.INCOMPLETE.equals(warning.getSQLState()))
                        .map(warning -> LogText.escaped(SqlFailures.summary(warning)))
                        .forEach(problem -> LOG.warn("enforcement-incomplete problem=\"{}\"", problem));
                transaction.commit();
            }
        } catch (SQLException failure) {
            throw new GuardException(
                    "the enforcement for table " + written + " could not be changed: " + SqlFailures.summary(failure),
                    failure);
        }
    }

    /**
     * Refuses every database except PostgreSQL. The triggers of MySQL and MariaDB can share only session variables,
     * which would outlive a transaction, and they do not fire for TRUNCATE or cascades.
     */
    private static void requirePostgres(Connection connection) throws SQLException {
        Dialect dialect = Dialect.exactlyOf(connection);
        if (dialect != Dialect.POSTGRESQL) {
            String product = dialect == Dialect.COCKROACHDB
                    ? "CockroachDB"
                    : connection.getMetaData().getDatabaseProductName();
            throw new SQLFeatureNotSupportedException("enforcement needs the triggers and transaction-local settings of"
                    + " PostgreSQL, and this is " + product
                    + "; grant the right to write the table only to a user whose writes are all guarded");
        }
    }
}
