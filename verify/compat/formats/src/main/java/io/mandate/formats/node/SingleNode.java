package io.mandate.formats.node;

import io.grpc.ManagedChannel;
import io.mandate.server.FreePorts;
import io.mandate.server.Node;
import io.mandate.server.NodeOptions;
import io.mandate.store.etcd.EtcdOptions;
import io.mandate.store.etcd.EtcdStore;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** An empty node in this JVM, with a store and a client on it. */
public final class SingleNode implements AutoCloseable {
    private final Node node;
    private final ManagedChannel channel;
    private final EtcdStore store;

    public SingleNode(Path directory) throws IOException {
        List<URI> urls = FreePorts.find(2).stream()
                .map(port -> URI.create("http://127.0.0.1:" + port))
                .toList();
        node = Node.start(NodeOptions.builder("only", directory)
                .listenClientUrls(List.of(urls.get(0)))
                .listenPeerUrl(urls.get(1))
                .build());
        node.ready().orTimeout(1, TimeUnit.MINUTES).join();
        channel = node.inProcess().channel();
        store = EtcdStore.connect(
                EtcdOptions.of(List.of(urls.get(0).getAuthority())).withRequestTimeout(Duration.ofSeconds(30)));
    }

    public EtcdStore store() {
        return store;
    }

    public EtcdClient client() {
        return new EtcdClient(channel, 0, "");
    }

    @Override
    public void close() {
        store.close();
        channel.shutdownNow();
        node.close();
    }
}
