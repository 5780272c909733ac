package io.mandate.spring.boot.autoconfigure;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of a move of the application's elections.
 *
 * @param name Name of the move, as '2026-12-to-etcd'. Setting it makes the move, once for each name, when the first
 *     instance starts.
 * @param from The store that has the elections now, described as under 'mandate.store'. For the application's
 *     DataSource, set 'from.jdbc.table'. Without it they stay in their store and get larger tokens.
 * @param formerElection Name that the default election has now, if the application is renamed.
 * @param also Names to move beside those of the annotations: elections, locks and workloads that code makes,
 *     'shedlock', or 'locks' for Spring Integration.
 * @param aboveToken Makes all tokens larger than this one, if guards still refuse them after a move.
 * @param timeout How long the start waits for runs of the old leader, and for the stores.
 */
@ConfigurationProperties(prefix = "mandate.move", ignoreUnknownFields = false)
public record MoveProperties(
        @Nullable String name,
        @NestedConfigurationProperty @Nullable StoreProperties from,
        @Nullable String formerElection,
        @DefaultValue List<String> also,
        @DefaultValue("0") long aboveToken,
        @DefaultValue("5m") Duration timeout) {}
