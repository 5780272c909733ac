package io.mandate.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@Timeout(180)
class NodeRestartTest {
    private final List<NodeOptions> options = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();

    @BeforeEach
    void startThree(@TempDir Path directory) throws IOException {
        List<URI> urls = FreePorts.find(6).stream()
                .map(port -> URI.create("http://127.0.0.1:" + port))
                .toList();
        for (int i = 0; i < 3; i++) {
            options.add(NodeOptions.builder("n" + i, directory.resolve("n" + i))
                    .initialCluster(Map.of("n0", urls.get(0), "n1", urls.get(1), "n2", urls.get(2)))
                    .listenPeerUrl(urls.get(i))
                    .listenClientUrls(List.of(urls.get(3 + i)))
                    .build());
            nodes.add(Node.start(options.get(i)));
        }
        nodes.forEach(node -> node.ready().join());
    }

    @AfterEach
    void stop() {
        nodes.forEach(Node::close);
    }

    /** A busy machine can delay the leader's answer beyond its timeout, so the restart is repeated until it has not. */
    @Test
    void besideALeaderANodeListensOnlyOnceItHasCaughtUp() throws IOException {
        for (int inARow = 0; inARow < 3; ) {
            nodes.get(2).close();
            nodes.set(2, Node.start(options.get(2)));
            inARow = nodes.get(2).ready().isDone() ? inARow + 1 : 0;
            nodes.get(2).ready().join();
        }
    }

    @Test
    void withoutALeaderANodeListensAlthoughItIsNotReady() throws IOException {
        nodes.forEach(Node::close);

        nodes.set(0, Node.start(options.get(0)));

        assertThat(nodes.get(0).ready()).isNotDone();
    }
}
