package io.mandate.store.etcd;

import io.grpc.ManagedChannel;
import io.mandate.server.FreePorts;
import io.mandate.server.Node;
import io.mandate.server.NodeOptions;
import io.mandate.server.auth.AuthOptions;
import io.mandate.server.raft.RaftSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A node in this JVM, with its data in a directory that goes with it. */
final class EmbeddedNode implements AutoCloseable {
    private final Path directory;
    private final int port;
    private final Node node;

    EmbeddedNode() {
        this(1);
    }

    /** Starts the node, and waits until it is ready. */
    EmbeddedNode(int groups) {
        this(groups, AuthOptions.DEFAULT);
    }

    EmbeddedNode(int groups, AuthOptions auth) {
        try {
            directory = Files.createTempDirectory("mandate-embedded");
            port = FreePorts.one();
            node = Node.start(NodeOptions.builder("only", directory)
                    .listenClientUrls(List.of(URI.create("http://127.0.0.1:" + port)))
                    .listenPeerUrl(URI.create("http://127.0.0.1:" + FreePorts.one()))
                    .auth(auth)
                    .raft(RaftSettings.ofGroups(groups))
                    .build());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        node.ready().orTimeout(30, TimeUnit.SECONDS).join();
    }

    EtcdStore overTheWire() {
        return EtcdStore.connect(address());
    }

    String address() {
        return "http://127.0.0.1:" + port;
    }

    ManagedChannel channel() {
        return node.inProcess().channel();
    }

    EtcdStore inProcess() {
        return EtcdStore.on(node.inProcess().channel());
    }

    EtcdStore inProcess(int group) {
        return EtcdStore.on(node.inProcess().channel(), group);
    }

    @Override
    public void close() throws IOException {
        node.close();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
