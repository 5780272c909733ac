package io.mandate.cli.node;

import io.mandate.server.FreePorts;
import io.mandate.server.Node;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("integration")
class DevCommandTest {
    @TempDir
    private Path directory;

    @Test
    void aDataDirectoryCanBeUsedWithAnotherPeerPort() throws Exception {
        List<Integer> ports = FreePorts.find(3);
        for (int peerPort : ports.subList(1, 3)) {
            DevCommand dev = CommandLine.populateCommand(
                    new DevCommand(),
                    "--data-dir=" + directory.resolve("dev"),
                    "--port=" + ports.get(0),
                    "--peer-port=" + peerPort);
            try (Node node = Node.start(dev.options())) {
                node.ready().get(60, TimeUnit.SECONDS);
            }
        }
    }
}
