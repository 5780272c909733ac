package io.mandate.bench.elections;

import io.mandate.fixtures.DurablePostgres;
import io.mandate.fixtures.Ensemble;
import io.mandate.fixtures.ExternalTool;
import io.mandate.fixtures.ServedStore;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.ServerBinary;
import java.nio.file.Path;
import java.util.List;

/** The stores on which elections are measured. etcd and Mandate have three nodes, and the others one server. */
enum StoreKind {
    POSTGRESQL("PostgreSQL"),
    KUBERNETES("Kubernetes"),
    ZOOKEEPER("ZooKeeper"),
    ETCD("etcd"),
    MANDATE("Mandate");

    /** The settings of ZooKeeper's sample configuration. */
    private static final List<String> ZOOKEEPER_SETTINGS = List.of("tickTime=2000", "minSessionTimeout=4000");

    final String title;

    StoreKind(String title) {
        this.title = title;
    }

    /** Starts the store on this machine. The directory takes its data and logs, if it has none of its own. */
    ServedStore start(Path directory) throws Exception {
        return switch (this) {
            case POSTGRESQL -> ServedStore.postgres(new DurablePostgres(directory));
            case KUBERNETES -> ServedStore.kubernetes(Path.of(System.getenv("KUBECONFIG")));
            case ZOOKEEPER -> ServedStore.zooKeeper(Ensemble.start(1, ZOOKEEPER_SETTINGS, List.of()));
            case ETCD -> cluster(ServerBinary.etcd(ExternalTool.ETCD.path()), directory);
            case MANDATE -> cluster(ServerBinary.mandate(), directory);
        };
    }

    private static ServedStore cluster(ServerBinary binary, Path directory) {
        return ProcessCluster.of(binary, 3, directory).start().asStore();
    }
}
