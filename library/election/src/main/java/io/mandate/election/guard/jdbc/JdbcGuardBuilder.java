package io.mandate.election.guard.jdbc;

import java.time.Duration;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Describes a guard. {@link #build} checks every setting; its refusal names the setting, the bounds and a remedy. Not
 * thread-safe.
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
     * The name of what is protected, the same for every candidate: 1 to 200 characters. Writers of one resource exclude
     * one another for the length of their transactions. Things that have elections of their own and can be written side
     * by side are different resources.
     */
    public JdbcGuardBuilder resource(String name) {
        this.resource = name;
        return this;
    }

    /**
     * The schema of the guard's tables (on MySQL the database); by default the connection's own. It must exist.
     *
     * <p>The name is taken as it is written, with 1 to {@value SqlName#CHARS_MAX} characters. If no schema has that
     * name, it stands for what the database would make of it without quotes, as {@code app} for {@code APP} on H2 and
     * Oracle. In the double quotes of SQL it stands for exactly that: use them if two names differ only in case,
     * because all candidates must use the same schema.
     */
    public JdbcGuardBuilder schema(String name) {
        this.schema = name;
        return this;
    }

    /**
     * The isolation of the guard's transactions; by default the connection's own. Connections are returned with their
     * own isolation.
     */
    public JdbcGuardBuilder isolation(JdbcIsolation level) {
        this.isolation = level;
        return this;
    }

    /**
     * How long a write waits for those before it: in the process, and again in the database. Whole seconds from 1 to an
     * hour; by default 10.
     */
    public JdbcGuardBuilder lockTimeout(Duration timeout) {
        this.lockTimeout = timeout;
        return this;
    }

    /**
     * Whether a successor ends the guarded transactions of its predecessors on PostgreSQL, MySQL and MariaDB; by
     * default true. With false, this guard neither ends transactions nor marks its own for others to end, and a frozen
     * leader blocks its successor.
     */
    public JdbcGuardBuilder endStaleTransactions(boolean end) {
        this.endsStaleTransactions = end;
        return this;
    }

    /**
     * On PostgreSQL: the database ends a guarded transaction whose process has sent nothing for so long, also if no
     * successor may end it. 100 ms to a day. Choose more than the work ever computes between two statements; about the
     * TTL of the lease is good. On other databases this setting makes writes fail; the guide names theirs.
     */
    public JdbcGuardBuilder idleTransactionTimeout(Duration timeout) {
        this.idleTransactionTimeout = timeout;
        return this;
    }

    /**
     * How long the results of this guard's operations are kept. Later operations delete those past either bound; a
     * repetition after that runs again. Guards of the resource with a shorter retention leave them alone. Bounds that
     * are no round numbers are rounded up.
     *
     * <p>A resource of a lock with a key, such as {@code order/7}, is deleted altogether once nobody has written to it
     * for this age, and for a minute at least.
     *
     * @param age a second to ten years, by the database's clock; by default 7 days
     * @param count of later operations of the resource, by any guard; up to 100,000,000, by default 100,000
     */
    public JdbcGuardBuilder retention(Duration age, int count) {
        this.retentionAge = age;
        this.retentionCount = count;
        return this;
    }

    /**
     * The guard. Does not touch the database.
     *
     * @throws IllegalArgumentException if a setting is out of its bounds, or the resource has no name
     */
    public JdbcGuard build() {
        return new JdbcGuard(
                dataSource,
                new JdbcGuardOptions(
                        resource,
                        schema == null ? null : SqlName.parse("schema", schema),
                        isolation,
                        lockTimeout,
                        idleTransactionTimeout,
                        endsStaleTransactions,
                        retentionAge,
                        retentionCount));
    }
}
