package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.guard.jdbc.JdbcGuardBuilder;
import java.time.Duration;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of guards on the application's data source.
 *
 * @param createTables Whether to create the guards' two tables if they are missing.
 * @param schema Schema of the tables. Defaults to that of the connection.
 * @param lockTimeout How long a write waits for those before it, in whole seconds.
 * @param idleTransactionTimeout On PostgreSQL, after how long the database ends an idle guarded transaction.
 * @param retentionAge How long operations are remembered, and the resources of keyed locks after their last write.
 * @param retentionCount How many operations of a resource are remembered at most.
 * @param endStaleTransactions Whether a new leader ends the guarded transactions of its predecessors.
 */
@ConfigurationProperties(prefix = "mandate.guard", ignoreUnknownFields = false)
public record GuardProperties(
        @DefaultValue("true") boolean createTables,
        @Nullable String schema,
        @DefaultValue("10s") Duration lockTimeout,
        @Nullable Duration idleTransactionTimeout,
        @DefaultValue("7d") Duration retentionAge,
        @DefaultValue("100000") int retentionCount,
        @DefaultValue("true") boolean endStaleTransactions) {
    JdbcGuard guard(DataSource dataSource, String resource) {
        JdbcGuardBuilder builder = JdbcGuard.on(dataSource)
                .resource(resource)
                .lockTimeout(lockTimeout)
                .endStaleTransactions(endStaleTransactions)
                .retention(retentionAge, retentionCount);
        Optional.ofNullable(schema).ifPresent(builder::schema);
        Optional.ofNullable(idleTransactionTimeout).ifPresent(builder::idleTransactionTimeout);
        return builder.build();
    }
}
