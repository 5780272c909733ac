package io.mandate.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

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
    void adviceForFlagsThatItLacksNamesTheCommandThatHasThem() {
        DevCommand dev = CommandLine.populateCommand(new DevCommand(), "--data-dir=d");
        assertThat(dev.withCommandFor("start it with --force-new-cluster"))
                .contains("'mandate server --name dev --data-dir d ");
        assertThat(dev.withCommandFor("name another --data-dir")).isEqualTo("name another --data-dir");
    }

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
