package io.mandate.store.kubernetes;

import io.mandate.fixtures.KubeApiServer;
import io.mandate.server.Node;
import io.mandate.server.NodeOptions;
import io.mandate.testkit.StoreProcess;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** An API server needs an etcd below it: a Mandate node is one. */
@Tag("long")
class ConformanceOnMandateTest extends ConformanceOnKubernetes {
    @TempDir
    private static Path directory;

    @Override
    KubeApiServer start() throws Exception {
        int port = StoreProcess.freePort();
        Node node = Node.start(NodeOptions.builder("only", directory)
                .listenClientUrls(List.of(URI.create("http://127.0.0.1:" + port)))
                .listenPeerUrl(URI.create("http://127.0.0.1:" + StoreProcess.freePort()))
                .build());
        node.ready().get(60, TimeUnit.SECONDS);
        return KubeApiServer.on(port, node::close);
    }
}
