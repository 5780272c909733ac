package io.mandate.formats;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.Election;
import io.mandate.formats.node.LocalCluster;
import io.mandate.store.etcd.EtcdOptions;
import io.mandate.store.etcd.EtcdStore;
import io.mandate.testkit.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A process of the present build succeeds one of a release that has died on its host, without waiting for the TTL. */
@Tag("integration")
@EnabledOnOs(OS.LINUX)
class ProcessMarksTest extends OnReleasedKeys {
    ProcessMarksTest() {
        super("keys");
    }

    /** Ends once it has led. It needs a JVM of its own, because a process reads the marks only once. */
    static final class Successor {
        private Successor() {}

        public static void main(String[] endpoint) {
            try (EtcdStore store =
                            EtcdStore.connect(EtcdOptions.of(List.of(endpoint)).withRequestTimeout(Eventually.LIMIT));
                    Election election = Election.on(store)
                            .name("billing")
                            .ttl(Duration.ofHours(1))
                            .join()) {
                election.lead().join().release().join();
            }
        }
    }

    /** The released leader's lease has an hour left. */
    @ParameterizedTest
    @EnumSource(from = "THIRD")
    void theFileAndTheKeysOfADeadProcessEndItsLease(Release release, @TempDir Path temporary) throws Exception {
        load(release);
        Path marks = Files.createDirectory(
                temporary.resolve("mandate-processes-" + Files.getAttribute(temporary, "unix:uid")),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Files.createFile(
                marks.resolve(onThisHost(release.lines("keys/process-mark.txt").get(0))));

        Path output = temporary.resolve("output");
        Process successor = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Djava.io.tmpdir=" + temporary,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Successor.class.getName(),
                        cluster.clientUrl(LocalCluster.ONLY).getAuthority())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(successor.waitFor(LocalCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .as("the successor has led and ended")
                    .isTrue();
            assertThat(successor.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            successor.destroyForcibly();
        }
    }

    /** Replaces the boot id and the namespaces in the name of a mark's file. The rest stays as the release wrote it. */
    private static String onThisHost(String file) throws IOException {
        String boot =
                Files.readAllLines(Path.of("/proc/sys/kernel/random/boot_id")).get(0);
        return file.replaceFirst(
                "(?<=\\.)[-0-9a-f]{36}-\\d+-\\d+(?=\\.)", boot + "-" + namespace("pid") + "-" + namespace("time"));
    }

    private static String namespace(String kind) throws IOException {
        Path link = Path.of("/proc/self/ns", kind);
        return Files.exists(link, LinkOption.NOFOLLOW_LINKS)
                ? Files.readSymbolicLink(link).toString().replaceAll("\\D", "")
                : "0";
    }
}
