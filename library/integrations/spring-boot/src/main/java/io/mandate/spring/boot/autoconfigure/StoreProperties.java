package io.mandate.spring.boot.autoconfigure;

import io.mandate.store.jdbc.Replication;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties {@code mandate.store.*}, which select and configure the store. An unknown property fails the startup,
 * because an instance with a misspelt property could elect a leader in a different store.
 *
 * @param url Address of the store, such as 'etcd://host:2379' or 'kubernetes:'. If no store is configured, the
 *     application's DataSource is used.
 * @param timeout Timeout of one request to the store. If this property is not set, a request may take a third of the
 *     TTL when that is longer than the default.
 * @param jdbc Settings of a store on the application's DataSource or at a JDBC URL.
 * @param embedded Settings of a Mandate node that runs inside the application.
 * @param mongodb Settings of a store on the application's MongoClient.
 */
@ConfigurationProperties(prefix = "mandate.store", ignoreUnknownFields = false)
public record StoreProperties(
        @Nullable String url,
        @DefaultValue("1s") Duration timeout,
        @DefaultValue Jdbc jdbc,
        @DefaultValue Embedded embedded,
        @DefaultValue Mongodb mongodb) {
    /**
     * The properties {@code mandate.store.mongodb.*}, for a store on the application's {@code MongoClient}.
     *
     * @param database Name of the store's database. Setting it selects the MongoDB store, even if there is a
     *     DataSource.
     * @param collection Name of the store's collection.
     */
    public record Mongodb(
            @Nullable String database,
            @DefaultValue("mandate") String collection) {}

    /**
     * The properties {@code mandate.store.jdbc.*}, for a store in a SQL database.
     *
     * @param table Name of the store's table, optionally qualified with its schema.
     * @param replication How the database is replicated, which tells the store whether a failover can lose commits:
     *     'undeclared', 'synchronous' or 'asynchronous'.
     * @param notifications Whether to use PostgreSQL's LISTEN and NOTIFY, with which a hand-over is faster. A store
     *     that borrows from the application's pool keeps one connection for this. A store at a JDBC URL always listens.
     * @param ownConnections Whether the store opens its own connections with the settings of the application's pool, so
     *     that an exhausted pool cannot block lease renewals. If false, the store borrows from the pool. Defaults to
     *     true unless CRaC is on the class path.
     * @param listenIfPossible Whether to use notifications when the store reaches PostgreSQL on its own connections and
     *     without a pooler. Ignored if 'notifications' is set.
     */
    public record Jdbc(
            @DefaultValue("mandate") String table,
            @DefaultValue("undeclared") Replication replication,
            @DefaultValue("false") boolean notifications,
            @Nullable Boolean ownConnections,
            @DefaultValue("true") boolean listenIfPossible) {}

    /**
     * The properties {@code mandate.store.embedded.*}, for a Mandate node that runs inside the application.
     *
     * @param dataDir Directory in which the node keeps its data. Setting it starts the node.
     * @param name Name of the node in the initial cluster.
     * @param listenClientUrl URL on which the node serves other clients, its console and its metrics.
     * @param listenPeerUrl URL on which the node listens for the other nodes.
     * @param initialCluster Peer URLs of all nodes, by node name. It is required, also for a single node.
     */
    public record Embedded(
            @Nullable String dataDir,
            @DefaultValue("default") String name,
            @DefaultValue("http://localhost:2379") URI listenClientUrl,
            @DefaultValue("http://localhost:2380") URI listenPeerUrl,
            @DefaultValue Map<String, URI> initialCluster) {}
}
