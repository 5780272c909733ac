package io.mandate.election.guard.jdbc;

import io.mandate.election.internal.jdbc.fence.JdbcGuardOptions;
import io.mandate.election.internal.jdbc.sql.SqlName;
import java.time.Duration;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A builder for a database guard; {@link JdbcGuard#on} returns one. Only the {@link #resource} is required.
 * {@link #build} validates the settings, and the message of its exception names the setting, its bounds and the remedy.
 * This class is not thread-safe.
 *
 * @apiNote For applications.
 */
public final class JdbcGuardBuilder {
    private final DataSource dataSource;
    private String resource = "";
    private @Nullable String schema;
    private @Nullable JdbcIsolation isolation;
    private Duration lockTimeout = JdbcGuardOptions.LOCK_TIMEOUT_DEFAULT;
    private @Nullable Duration idleTransactionTimeout;
    private boolean endsStaleTransactions = true;
    private Duration retentionAge = JdbcGuardOptions.RETENTION_AGE_DEFAULT;
    private int retentionCount = JdbcGuardOptions.RETENTION_COUNT_DEFAULT;

    JdbcGuardBuilder(DataSource dataSource) {
        this.dataSource = dataSource;
    }

    /**
     * Sets the name of the protected resource, which is required and must be the same on all candidates: 1 to 200
     * characters. Writers of one resource exclude each other for the length of their transactions. Use different
     * resources for data that has separate elections and can be written concurrently.
     */
    public JdbcGuardBuilder resource(String name) {
        this.resource = name;
        return this;
    }

    /**
     * Sets the schema of the guard's tables, or their database on MySQL. The schema must exist. The default is the
     * schema of the connection.
     *
     * <p>The name has 1 to 256 characters, and is first looked up exactly as written. If there is no such schema, the
     * name is folded as the database folds unquoted names, so {@code app} finds {@code APP} on H2 and Oracle. A name in
     * SQL's double quotes is never folded. Use the quotes if two schemas differ only in case, because all candidates
     * must use the same schema.
     */
    public JdbcGuardBuilder schema(String name) {
        this.schema = name;
        return this;
    }

    /**
     * Sets the isolation level of the guard's transactions; the default is the level of the connection. The guard
     * restores the previous level before it returns a connection.
     */
    public JdbcGuardBuilder isolation(JdbcIsolation level) {
        this.isolation = level;
        return this;
    }

    /**
     * Sets how long a write waits for earlier writes to the resource. The timeout applies twice: to the queue within
     * this process, and to the row lock in the database. It must be a whole number of seconds from 1 s to one hour; the
     * default is 10 s.
     */
    public JdbcGuardBuilder lockTimeout(Duration timeout) {
        this.lockTimeout = timeout;
        return this;
    }

    /**
     * Sets whether a new leader ends the guarded transactions of earlier leaders on PostgreSQL, MySQL and MariaDB; the
     * default is true. With false, this guard neither ends other transactions nor marks its own transactions for other
     * guards to end, so a frozen leader blocks its successor. Behind Pgpool-II and Vitess, the guard always behaves as
     * with false.
     */
    public JdbcGuardBuilder endStaleTransactions(boolean end) {
        this.endsStaleTransactions = end;
        return this;
    }

    /**
     * Sets how long a guarded transaction on PostgreSQL may be idle before the database ends it, from 100 ms to one
     * day. By default the database's own setting applies. The timeout also works where a successor is not allowed to
     * end the transaction.
     *
     * <p>Choose a timeout that is longer than any pause between two statements of the work; about the TTL of the lease
     * is a good value. On other databases this setting makes every write fail; {@code docs/library/guards/jdbc.md}
     * names their equivalent settings.
     */
    public JdbcGuardBuilder idleTransactionTimeout(Duration timeout) {
        this.idleTransactionTimeout = timeout;
        return this;
    }

    /**
     * Sets how long the guard remembers its operations and their results. Later operations delete the operations that
     * exceed either bound, and a repetition of a deleted operation runs again. Other guards of the resource that have a
     * shorter retention do not delete this guard's operations. Bounds that are not round numbers are rounded up.
     *
     * <p>The resource of a lock with a key, such as {@code order/7}, is deleted completely when it has not been written
     * for this age, and for at least one minute.
     *
     * @param age from one second to ten years, by the database's clock; the default is 7 days
     * @param count the number of later operations on the resource, by any guard, from 1 to 100,000,000; the default is
     *     100,000
     */
    public JdbcGuardBuilder retention(Duration age, int count) {
        this.retentionAge = age;
        this.retentionCount = count;
        return this;
    }

    /**
     * Builds the guard, without connecting to the database.
     *
     * @throws IllegalArgumentException if a setting is out of its bounds, or the resource has no name
     */
    public JdbcGuard build() {
        return new JdbcGuard(dataSource, options());
    }

    JdbcGuardOptions options() {
        return new JdbcGuardOptions(
                resource,
                schema == null ? null : SqlName.parse("schema", schema),
                isolation == null ? null : isolation.level(),
                lockTimeout,
                idleTransactionTimeout,
                endsStaleTransactions,
                retentionAge,
                retentionCount,
                false);
    }
}
