package io.mandate.spring.boot.autoconfigure;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties {@code mandate.move.*}, which move the application's elections to another store or name.
 *
 * @param name Name of the move, such as '2026-12-to-etcd'. If it is set, the first instance that starts performs the
 *     move. A move with a given name is performed only once.
 * @param from Store that holds the elections before the move, with the same properties as 'mandate.store'. For the
 *     application's DataSource, set 'from.jdbc.table'. If no store is given, the elections stay in their store and get
 *     larger fencing tokens.
 * @param formerElection Name of the default election before the move, if the application is being renamed.
 * @param also Names to move in addition to those in annotations: elections, locks and workloads that are created in
 *     code, or 'shedlock' for all locks of ShedLock. Up to 16 further names that the code passes to the Elections bean
 *     move at their first use.
 * @param aboveToken Value that all fencing tokens must exceed after the move. Set it if guards still refuse the new
 *     tokens.
 * @param timeout How long the application's start waits for the old leader's running jobs and for the stores.
 * @param to Store that a later deployment will move to, with the same properties as 'mandate.store'. This instance
 *     makes no move to it, but its locks and elections follow when another instance does.
 * @param except Locks of integrations that are not moved, such as 'locks' if another application uses Spring
 *     Integration's default registry in the former store. Old and new instances do not exclude each other on these
 *     locks.
 * @param spread Whether jobs may get elections of their own in the move (true), or return to their shared election
 *     (false). Defaults to 'mandate.jobs.spread'.
 */
@ConfigurationProperties(prefix = "mandate.move", ignoreUnknownFields = false)
public record MoveProperties(
        @Nullable String name,
        @NestedConfigurationProperty @Nullable StoreProperties from,
        @Nullable String formerElection,
        @DefaultValue List<String> also,
        @DefaultValue("0") long aboveToken,
        @DefaultValue("5m") Duration timeout,
        @NestedConfigurationProperty @Nullable StoreProperties to,
        @DefaultValue List<String> except,
        @Nullable Boolean spread) {}
