package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.guard.jdbc.JdbcGuardBuilder;
import io.mandate.election.job.SessionGuard;
import io.mandate.spring.boot.internal.jpa.EarlierEntities;
import io.mandate.spring.boot.internal.jpa.EntityRefresh;
import io.mandate.spring.boot.jdbc.TransactionalGuard;
import java.time.Duration;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

/**
 * The properties {@code mandate.guard.*}, which configure the guards on the application's data source.
 *
 * @param createTables Whether to create the guards' two tables if they are missing.
 * @param schema Database schema of the guards' tables. Defaults to the schema of the connection.
 * @param lockTimeout How long a guarded write waits for earlier writes to the same resource, in whole seconds from one
 *     second to one hour.
 * @param idleTransactionTimeout How long a guarded transaction may be idle before the database ends it. Only for
 *     PostgreSQL; on other databases, setting it makes guarded writes fail. By default there is no limit.
 * @param retentionAge How long a guard remembers completed operations, so that it can skip their repetitions. The
 *     resources of keyed locks are kept for the same time after their last write.
 * @param retentionCount Maximum number of completed operations that a guard remembers for each resource.
 * @param endStaleTransactions Whether a new leader aborts the open guarded transactions of earlier leaders, on
 *     PostgreSQL, MySQL and MariaDB. If false, a paused leader can block its successor.
 * @param refreshEntities Whether a transaction that passes a fence reloads the JPA entities that it has loaded earlier.
 *     If false, those entities can lack the writes of earlier leaders.
 * @param alwaysRefreshEntities Whether JPA entities are reloaded at a fence even if no other holder has passed the
 *     fence since they were loaded. Set it if their rows are written without a fence too, or are read from a replica.
 */
@ConfigurationProperties(prefix = "mandate.guard", ignoreUnknownFields = false)
public record GuardProperties(
        @DefaultValue("true") boolean createTables,
        @Nullable String schema,
        @DefaultValue("10s") Duration lockTimeout,
        @Nullable Duration idleTransactionTimeout,
        @DefaultValue("7d") Duration retentionAge,
        @DefaultValue("100000") int retentionCount,
        @DefaultValue("true") boolean endStaleTransactions,
        @DefaultValue("true") boolean refreshEntities,
        @DefaultValue("false") boolean alwaysRefreshEntities) {
    static final String ANY_RESOURCE = "the application";

    EntityRefresh entities() {
        if (!refreshEntities) {
            return EntityRefresh.NEVER;
        }
        return alwaysRefreshEntities ? EntityRefresh.ALWAYS : EntityRefresh.IF_IN_DOUBT;
    }

    /**
     * Starts the observer if a fence would use its answers. A routing data source is not observed, because only a
     * caller can choose its target.
     */
    void observe(DataSource dataSource, CommitObserver observer, boolean atOnce) {
        if (EarlierEntities.arePossible()
                && entities() == EntityRefresh.IF_IN_DOUBT
                && !(dataSource instanceof AbstractRoutingDataSource)) {
            try {
                observer.follow(guard(dataSource, ANY_RESOURCE), atOnce);
            } catch (IllegalArgumentException refused) {
                // Ignore the invalid property here. It is reported when the application creates its first guard.
            }
        }
    }

    JdbcGuard guard(DataSource dataSource, String resource) {
        return builder(dataSource).resource(resource).build();
    }

    TransactionalGuard applyTo(TransactionalGuard guard) {
        return switch (entities()) {
            case NEVER -> guard.keepingEntities();
            case ALWAYS -> guard.refreshingEntities();
            case IF_IN_DOUBT -> guard;
        };
    }

    SessionGuard applyTo(SessionGuard guard) {
        SessionGuard set =
                guard.createTables(createTables).lockTimeout(lockTimeout).endStaleSessions(endStaleTransactions);
        return schema == null ? set : set.schema(schema);
    }

    JdbcGuardBuilder builder(DataSource dataSource) {
        JdbcGuardBuilder builder = JdbcGuard.on(dataSource)
                .lockTimeout(lockTimeout)
                .endStaleTransactions(endStaleTransactions)
                .retention(retentionAge, retentionCount);
        Optional.ofNullable(schema).ifPresent(builder::schema);
        Optional.ofNullable(idleTransactionTimeout).ifPresent(builder::idleTransactionTimeout);
        return builder;
    }
}
