package io.mandate.verify.moving;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.fixtures.ExternalTool;
import io.mandate.testkit.StoreProcess;
import io.mandate.verify.process.ServerBinary;
import io.mandate.verify.process.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of docs/server/moving-from-etcd.md as they are printed. */
@Tag("servers")
class MovingGuideTest {
    private static final Path PAGE = Path.of("../../docs/server/moving-from-etcd.md");
    private static final Duration START = Duration.ofMinutes(2);
    private static final String READ = "etcdctl get --prefix /app -w fields | grep -E 'Key|Value|Lease|[ed]Revision'";

    @TempDir
    Path home;

    @Test
    void theGuideMovesKeysWithTheirRevisionsAndLeases() throws IOException {
        List<String> steps = Pattern.compile("(?s)```sh\n(.*?)```")
                .matcher(Files.readString(PAGE))
                .results()
                .map(block -> block.group(1))
                .toList();
        assertThat(steps).hasSize(4);
        install("http://127.0.0.1:" + StoreProcess.freePort(), "http://127.0.0.1:" + StoreProcess.freePort());
        String before;
        try (ServerProcess etcd = start("etcd")) {
            etcd.awaitReadyLine(START);
            run("etcdctl put /app/a 1; etcdctl put /app/a 2");
            run("etcdctl put /app/b 3 --lease $(etcdctl lease grant 3600 | cut -d ' ' -f 2)");
            before = run(READ);
            run(steps.get(0));
        }
        run(steps.get(1));
        try (ServerProcess mandate = start(steps.get(2))) {
            mandate.awaitReadyLine(START);

            assertThat(run(steps.get(3))).contains("/app/a", "/app/b");
            assertThat(run(READ)).contains("\"ModRevision\" : 3").isEqualTo(before);
        }
    }

    private void install(String clientUrl, String peerUrl) throws IOException {
        Path bin = Files.createDirectory(home.resolve("bin"));
        Files.createSymbolicLink(bin.resolve("etcd"), ExternalTool.ETCD.path());
        Files.createSymbolicLink(bin.resolve("etcdctl"), ExternalTool.ETCDCTL_3_5.path());
        Files.createSymbolicLink(
                bin.resolve("mandate"), Path.of(System.getProperty(ServerBinary.MANDATE_LAUNCHER_PROPERTY)));
        Files.writeString(home.resolve("etcd.env"), """
                PATH=$PWD/bin:$PATH
                ETCD_NAME=n1
                ETCD_DATA_DIR=data
                ETCD_LISTEN_CLIENT_URLS=%1$s
                ETCD_ADVERTISE_CLIENT_URLS=%1$s
                ETCD_LISTEN_PEER_URLS=%2$s
                ETCD_INITIAL_ADVERTISE_PEER_URLS=%2$s
                ETCD_INITIAL_CLUSTER=n1=%2$s
                ETCD_INITIAL_CLUSTER_TOKEN=prod
                ETCDCTL_ENDPOINTS=%1$s
                ETCDCTL_COMMAND_TIMEOUT=60s
                """.formatted(clientUrl, peerUrl));
    }

    private static List<String> shell(String commands) {
        return List.of("sh", "-ec", "set -a; . ./etcd.env; " + commands);
    }

    private ServerProcess start(String command) {
        return ServerProcess.start("node", shell("exec " + command), home, home.resolve("node.log"));
    }

    private String run(String commands) throws IOException {
        Path errors = home.resolve("errors");
        Process process = new ProcessBuilder(shell(commands))
                .directory(home.toFile())
                .redirectError(errors.toFile())
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.onExit().join().exitValue())
                .as("%s%n%s%s", commands, output, Files.readString(errors))
                .isZero();
        return output;
    }
}
