package io.mandate.cli;

import io.mandate.server.FreePorts;
import io.mandate.server.Node;
import io.mandate.server.NodeOptions;
import io.mandate.server.auth.AuthOptions;
import io.mandate.server.raft.RaftSettings;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A store with a single node in this JVM, for tests of commands. */
final class OneNode implements AutoCloseable {
    /** Each command logs in, which takes a tenth of a second at the default cost. */
    private static final AuthOptions CHEAP_PASSWORDS = new AuthOptions(
            AuthOptions.DEFAULT.tokenTtl(),
            null,
            AuthOptions.BCRYPT_COST_MIN,
            AuthOptions.DEFAULT.certificateUsers(),
            null);

    private final Node node;
    private final String endpoint;

    private OneNode(Node node, String endpoint) {
        this.node = node;
        this.endpoint = endpoint;
    }

    /** Starts the node with its data in {@code node} below the directory, and waits until it is ready. */
    static OneNode start(Path directory) throws Exception {
        return start(directory, 1);
    }

    static OneNode start(Path directory, int groups) throws Exception {
        List<Integer> ports = FreePorts.find(2);
        String endpoint = "127.0.0.1:" + ports.get(0);
        Node node = Node.start(NodeOptions.builder("only", directory.resolve("node"))
                .listenClientUrls(List.of(URI.create("http://" + endpoint)))
                .listenPeerUrl(URI.create("http://127.0.0.1:" + ports.get(1)))
                .auth(CHEAP_PASSWORDS)
                .raft(RaftSettings.ofGroups(groups))
                .build());
        node.ready().get(30, TimeUnit.SECONDS);
        return new OneNode(node, endpoint);
    }

    /** Host and port. */
    String endpoint() {
        return endpoint;
    }

    String url() {
        return "http://" + endpoint;
    }

    @Override
    public void close() {
        node.close();
    }
}
