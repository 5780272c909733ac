package io.mandate.verify.moving;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.fixtures.ExternalTool;
import io.mandate.testkit.StoreProcess;
import io.mandate.verify.process.ClusterCertificates;
import io.mandate.verify.process.ServerBinary;
import io.mandate.verify.process.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the commands of docs/server/moving-from-etcd.md as they are printed, with free ports for the temporary etcd. */
@Tag("servers")
@Tag("rehearsal")
@Timeout(600)
class MovingGuideTest {
    private static final Path PAGE = Path.of("../../docs/server/moving-from-etcd.md");
    private static final Duration START = Duration.ofMinutes(2);
    private static final String READ = "etcdctl get --prefix /app -w fields | grep -E 'Key|Value|Lease|[ed]Revision'";
    private static final String CONTENT = "etcdctl get --prefix /app -w fields | grep -E 'Key|Value|Lease'";

    @TempDir
    Path home;

    @ParameterizedTest(name = "root has a certificate and no password: {0}")
    @ValueSource(booleans = {false, true})
    void theGuideMovesThereAndBackWithTokensThatGrow(boolean certified) throws IOException {
        Iterator<String> steps = steps().iterator();
        install(
                (certified ? "https" : "http") + "://127.0.0.1:" + StoreProcess.freePort(),
                "http://127.0.0.1:" + StoreProcess.freePort());
        if (certified) {
            installCertificates();
        }
        String before;
        try (ServerProcess etcd = start("etcd")) {
            etcd.awaitReadyLine(START);
            run("etcdctl put /app/a 1; etcdctl put /app/a 2; etcdctl put /app/gone 0");
            run("etcdctl put /app/b 3 --lease $(etcdctl lease grant 3600 | cut -d ' ' -f 2)");
            run(
                    certified
                            ? "etcdctl user add root --no-password; etcdctl auth enable"
                            : "etcdctl user add root:pw; etcdctl auth enable; echo ETCDCTL_USER=root:pw >>etcd.env");
            assertThat(writeGuardedBy(newToken())).isTrue();
            before = run(READ);

            assertThat(run(steps.next())).contains("need a heap of 128 MB").endsWith("fits\n");
            run(steps.next());
        }
        // As the service's user would own it, and an administrator would restore.
        run("[ $(id -u) != 0 ] || chown -R 12345:12345 data");
        run(steps.next());
        assertThat(ownersOf("data")).isEqualTo(ownersOf("data.etcd"));
        long tokenOfMandate;
        try (ServerProcess mandate = start(steps.next())) {
            mandate.awaitReadyLine(START);

            assertThat(run(steps.next())).contains("/app/a", "/app/b");
            assertThat(run(READ)).contains("\"ModRevision\" : 3").isEqualTo(before);

            run("etcdctl del /app/gone; etcdctl put /app/a 4");
            run("etcdctl put /app/c 5 --lease $(etcdctl lease grant 3600 | cut -d ' ' -f 2)");
            tokenOfMandate = newToken();
            assertThat(writeGuardedBy(tokenOfMandate)).isTrue();
            before = run(CONTENT);

            run(steps.next());
            try (ServerProcess temporary = start(steps.next())) {
                temporary.awaitReadyLine(START);
                String copy = steps.next();
                run("touch back.db; set +e; mandate() { false; }; " + copy + "[ ! -e back.db ]");
                run(copy);
            }
        }
        run(steps.next());
        assertThat(steps).isExhausted();
        assertThat(ownersOf("data")).isEqualTo(ownersOf("data.etcd"));
        try (ServerProcess etcd = start("etcd")) {
            etcd.awaitReadyLine(START);
            assertIsBack(before, tokenOfMandate);
        }
    }

    @Test
    @Tag("long")
    void everyStepNamesAHeapThatHoldsTheDataAndAFifthMore() throws IOException {
        List<String> steps = steps();
        String heap = "MANDATE_JAVA_OPTS=-Xmx179m";
        install("http://127.0.0.1:" + StoreProcess.freePort(), "http://127.0.0.1:" + StoreProcess.freePort());
        try (ServerProcess etcd = start("etcd")) {
            etcd.awaitReadyLine(START);
            putMegabytes(70);
            assertThat(run("MANDATE_JAVA_OPTS=-Xmx32m; " + steps.get(0).strip() + " || echo code $?"))
                    .contains("misfit: the data take 67 MB", heap)
                    .endsWith("does not fit\ncode 1\n");
            assertThat(run("exec 2>&1; MANDATE_JAVA_OPTS=-Xmx32m; "
                            + steps.get(1).strip() + " || true"))
                    .contains("is too small", heap);
        }
        assertThat(run("exec 2>&1; " + heap + "; " + steps.get(2))).contains(heap);
        assertThat(run("MANDATE_JAVA_OPTS=-Xmx64m timeout 120 mandate server 2>&1 || true"))
                .contains("the data do not fit", heap);
        try (ServerProcess full = start("env MANDATE_JAVA_OPTS=-Xmx128m mandate server")) {
            full.awaitReadyLine(START);
            assertThat(full.log()).contains("data-above-quota", heap);
        }
        try (ServerProcess mandate = start("env " + heap + " mandate server")) {
            mandate.awaitReadyLine(START);
            putMegabytes(14);
            assertThat(mandate.log()).doesNotContain("data-above-quota");
        }
    }

    private void putMegabytes(int count) throws IOException {
        run("for key in $(seq " + count + "); do head -c 1000000 /dev/zero | etcdctl put $key; done");
    }

    private void assertIsBack(String content, long tokenOfMandate) throws IOException {
        assertThat(run(CONTENT)).contains("/app/c").doesNotContain("/app/gone").isEqualTo(content);
        assertThat(run("etcdctl get --prefix '' -w fields | sed -n 's/^\"CreateRevision\" : //p'")
                        .lines())
                .hasSize(5)
                .allSatisfy(revision -> assertThat(Long.parseLong(revision)).isGreaterThan(tokenOfMandate));
        assertThat(writeGuardedBy(newToken())).isTrue();
        assertThat(writeGuardedBy(tokenOfMandate)).isFalse();
        assertThat(run("timeout 60 etcdctl watch --prefix /app --rev " + tokenOfMandate + " 2>&1 || true"))
                .contains("required revision has been compacted");
        assertThat(run("etcdctl auth status")).contains("Authentication Status: true");
    }

    private static List<String> steps() throws IOException {
        String page = Files.readString(PAGE)
                .replace(":23790", ":" + StoreProcess.freePort())
                .replace(":23800", ":" + StoreProcess.freePort());
        return Pattern.compile("(?s)```sh\n(.*?)```")
                .matcher(page)
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    /** The creation revision of a new key, as a candidate gets its fencing token. */
    private long newToken() throws IOException {
        return Long.parseLong(run("etcdctl del /leader >/dev/null; etcdctl put /leader me >/dev/null;"
                        + " etcdctl get /leader -w fields | sed -n 's/^\"CreateRevision\" : //p'")
                .strip());
    }

    /** Writes unless the resource has seen a larger token. Values are compared as text, so tokens are padded. */
    private boolean writeGuardedBy(long token) throws IOException {
        return run("""
                [ -n "$(etcdctl get /fence)" ] || etcdctl put /fence 0 >/dev/null
                token=$(printf %%020d %d)
                printf 'value("/fence") < "%%s"\\n\\nput /fence %%s\\n\\n\\n' $token $token | etcdctl txn
                """.formatted(token)).startsWith("SUCCESS");
    }

    private String ownersOf(String directory) throws IOException {
        return run("find " + directory + " -printf '%U:%G\\n' | sort -u");
    }

    private void install(String clientUrl, String peerUrl) throws IOException {
        Path bin = Files.createDirectory(home.resolve("bin"));
        Files.createSymbolicLink(bin.resolve("etcd"), ExternalTool.ETCD.path());
        Files.createSymbolicLink(bin.resolve("etcdctl"), ExternalTool.ETCDCTL_3_5.path());
        Files.createSymbolicLink(
                bin.resolve("etcdutl"), ExternalTool.ETCD.path().resolveSibling("etcdutl"));
        Files.createSymbolicLink(
                bin.resolve("mandate"), Path.of(System.getProperty(ServerBinary.MANDATE_LAUNCHER_PROPERTY)));
        Files.writeString(home.resolve("etcd.env"), """
                PATH=$PWD/bin:$PATH
                ETCD_NAME=n1
                ETCD_DATA_DIR=data/
                ETCD_LISTEN_CLIENT_URLS=%1$s
                ETCD_ADVERTISE_CLIENT_URLS=%1$s
                ETCD_LISTEN_PEER_URLS=%2$s
                ETCD_INITIAL_ADVERTISE_PEER_URLS=%2$s
                ETCD_INITIAL_CLUSTER=n1=%2$s
                ETCD_INITIAL_CLUSTER_TOKEN=prod
                ETCD_BCRYPT_COST=4
                ETCDCTL_ENDPOINTS=%1$s
                ETCDCTL_DIAL_TIMEOUT=60s
                ETCDCTL_COMMAND_TIMEOUT=60s
                """.formatted(clientUrl, peerUrl));
    }

    private void installCertificates() throws IOException {
        ClusterCertificates certificates = new ClusterCertificates(home);
        Files.writeString(
                home.resolve("etcd.env"),
                """
                ETCD_CERT_FILE=%1$s
                ETCD_KEY_FILE=%1$s
                ETCD_TRUSTED_CA_FILE=%3$s
                ETCD_CLIENT_CERT_AUTH=true
                ETCDCTL_CERT=%2$s
                ETCDCTL_KEY=%2$s
                ETCDCTL_CACERT=%3$s
                """.formatted(certificates.file("node"), certificates.file("root"), certificates.file("authority")),
                StandardOpenOption.APPEND);
    }

    private static List<String> shell(String commands) {
        return List.of("sh", "-ec", "set -a; . ./etcd.env; " + commands);
    }

    private ServerProcess start(String command) throws IOException {
        return ServerProcess.start("node", shell("exec " + command), home, Files.createTempFile(home, "node", ".log"));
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
