package io.mandate.spring.boot.autoconfigure;

import io.mandate.store.jdbc.Replication;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of the store. A misspelt one is refused, because that instance would elect in another store.
 *
 * @param url Address of the store, as 'etcd://host:2379' or 'kubernetes:'. Without one, the application's DataSource is
 *     the store.
 * @param timeout Time limit of one request. Unless it is set, a request may take a third of the TTL if that is longer.
 * @param jdbc The store on the application's DataSource, or at a JDBC URL.
 * @param embedded A node of Mandate within the application.
 * @param mongodb The store on the application's MongoClient.
 */
@ConfigurationProperties(prefix = "mandate.store", ignoreUnknownFields = false)
public record StoreProperties(
        @Nullable String url,
        @DefaultValue("1s") Duration timeout,
        @DefaultValue Jdbc jdbc,
        @DefaultValue Embedded embedded,
        @DefaultValue Mongodb mongodb) {
    @ConstructorBinding
    public StoreProperties {}

    /** Without a store on MongoDB. */
    public StoreProperties(@Nullable String url, Duration timeout, Jdbc jdbc, Embedded embedded) {
        this(url, timeout, jdbc, embedded, new Mongodb(null, "mandate"));
    }

    /**
     * The store on the application's MongoClient.
     *
     * @param database Database of the store. Setting it chooses this store, also if there is a DataSource.
     * @param collection Name of the collection.
     */
    public record Mongodb(
            @Nullable String database,
            @DefaultValue("mandate") String collection) {}

    /**
     * The store in a database.
     *
     * @param table Name of the table, also with its schema.
     * @param replication Whether a failover of the database may lose commits.
     * @param notifications Whether to hear of changes at once, on PostgreSQL. A hand-over then takes milliseconds. A
     *     store that borrows keeps one connection for it. A store at a URL always hears.
     * @param ownConnections Whether the store logs in as the application's pool does, so that the application cannot
     *     take its connections. Otherwise it borrows from the pool. True unless CRaC is on the class path.
     * @param listenIfPossible Unless 'notifications' is set: whether to have them if the store reaches PostgreSQL on
     *     connections of its own, without a pooler.
     */
    public record Jdbc(
            @DefaultValue("mandate") String table,
            @DefaultValue("undeclared") Replication replication,
            @DefaultValue("false") boolean notifications,
            @Nullable Boolean ownConnections,
            @DefaultValue("true") boolean listenIfPossible) {
        @ConstructorBinding
        public Jdbc {}

        /** With the default for {@code ownConnections}, and only the notifications that are asked for. */
        public Jdbc(String table, Replication replication, boolean notifications) {
            this(table, replication, notifications, null, false);
        }
    }

    /**
     * A node within the application.
     *
     * @param dataDir Directory of the node's data. Setting it starts the node.
     * @param name Name of the node in the initial cluster.
     * @param listenClientUrl Where the node serves other clients, its console and its metrics.
     * @param listenPeerUrl Where the node listens for the others.
     * @param initialCluster Peer URLs of all nodes, by name. Without them the node is alone, and each instance leads.
     */
    public record Embedded(
            @Nullable String dataDir,
            @DefaultValue("default") String name,
            @DefaultValue("http://localhost:2379") URI listenClientUrl,
            @DefaultValue("http://localhost:2380") URI listenPeerUrl,
            @DefaultValue Map<String, URI> initialCluster) {}
}
