package io.mandate.spring.boot.autoconfigure;

import io.mandate.election.store.LeaseStore;
import io.mandate.server.AutoCompaction;
import io.mandate.server.Node;
import io.mandate.server.NodeOptions;
import io.mandate.spring.boot.MandateConfigurationException;
import io.mandate.store.etcd.EtcdStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Runs a Mandate server node inside the application, as {@code mandate.store.embedded.*} configures it, and connects to
 * it as the store. It is a separate class because the server is an optional dependency.
 */
final class EmbeddedStore {
    /** How long the node keeps old revisions. Elections need none, and without compaction they would fill the node. */
    private static final Duration HISTORY = Duration.ofHours(1);

    private final Node node;

    /**
     * Starts the node. It does not wait for the other nodes, because their applications may start only after this
     * application has started.
     */
    EmbeddedStore(Path directory, StoreProperties.Embedded properties) throws IOException {
        if (properties.initialCluster().isEmpty()) {
            throw new MandateConfigurationException(
                    "The embedded node has no initial cluster, so each instance would form its own, and lead.",
                    "Name all nodes in mandate.store.embedded.initial-cluster. For the only instance, set"
                            + " mandate.store.embedded.initial-cluster."
                            + properties.name() + "=" + properties.listenPeerUrl() + ".");
        }
        this.node = Node.start(NodeOptions.builder(properties.name(), directory)
                .listenClientUrls(List.of(properties.listenClientUrl()))
                .listenPeerUrl(properties.listenPeerUrl())
                .initialCluster(properties.initialCluster())
                .autoCompaction(new AutoCompaction.Periodic(HISTORY))
                .build());
        node.failure().runAfterEitherAsync(node.removal(), node::close);
    }

    LeaseStore connect() {
        return EtcdStore.on(node.inProcess().channel());
    }

    void close() {
        node.close();
    }
}
