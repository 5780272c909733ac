package io.mandate.server.raft.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.server.cluster.InitialCluster;
import io.mandate.server.files.DamagedFileException;
import io.mandate.server.files.DurableProperties;
import io.mandate.server.files.FoundDamage;
import io.mandate.server.files.SmallFile;
import io.mandate.server.meter.Repairs;
import io.mandate.server.raft.ReplicaOptions;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files {@code identity} and {@code members}: their damage, their healing, and their upgrade from format 5. */
class SmallFilesTest {
    private static final List<String> NAMES = List.of("identity", "members");

    @TempDir
    Path root;

    private ReplicaOptions node(String directory) {
        return new InitialCluster("n1", Map.of("n1", URI.create("http://127.0.0.1:2380")), "token")
                .stopped(root.resolve(directory), 1);
    }

    private static void createLog(ReplicaOptions node) throws IOException {
        Files.createFile(
                Files.createDirectory(node.dataDirectory().resolve("log")).resolve("segment"));
    }

    private ReplicaOptions initialized(String directory) throws IOException {
        ReplicaOptions node = node(directory);
        try (Identity identity = Identity.open(node)) {
            identity.beginInitializing();
            createLog(node);
            identity.initialize();
        }
        return node;
    }

    private static void assertDamaged(ReplicaOptions node, Path file, byte[] content) throws IOException {
        Files.write(file, content);
        assertThatThrownBy(() -> Identity.open(node)).isInstanceOf(DamagedFileException.class);
    }

    @Test
    void everyFlippedBitEveryCutAndAMissingFileAreDamage() throws IOException {
        ReplicaOptions node = initialized("a");
        for (String name : NAMES) {
            Path file = node.dataDirectory().resolve(name);
            byte[] whole = Files.readAllBytes(file);
            for (int at = 0; at < whole.length; at++) {
                for (int bit : new int[] {0, 1, 5, 7}) {
                    byte[] flipped = whole.clone();
                    flipped[at] ^= (byte) (1 << bit);
                    assertDamaged(node, file, flipped);
                }
                assertDamaged(node, file, Arrays.copyOf(whole, at));
            }
            Files.delete(file);
            assertThatThrownBy(() -> Identity.open(node)).hasMessageContaining(name + " is missing");
            Files.write(file, whole);
        }
        Identity.open(node).close();
    }

    @Test
    void noOtherFilePassesForOneOfThem() throws IOException {
        ReplicaOptions node = initialized("a");
        Path other = initialized("b").dataDirectory();
        for (String name : NAMES) {
            Path file = node.dataDirectory().resolve(name);
            byte[] whole = Files.readAllBytes(file);
            for (String otherName : NAMES) {
                assertDamaged(node, file, Files.readAllBytes(other.resolve(otherName)));
            }
            Files.write(file, whole);
        }
    }

    @Test
    void aCrashInTheFirstStartLeavesTheDirectoryFresh() throws IOException {
        ReplicaOptions node = node("a");
        try (Identity identity = Identity.open(node)) {
            identity.beginInitializing();
            createLog(node);
        }
        try (Identity identity = Identity.open(node)) {
            assertThat(identity.isFresh()).isTrue();
        }
    }

    @Test
    void formatFiveIsUpgradedAlsoAfterACrashBetweenItsTwoFiles() throws IOException {
        for (String members : List.of("missing", "old", "labelled")) {
            ReplicaOptions node = initialized(members);
            Path identityFile = node.dataDirectory().resolve("identity");
            Path membersFile = node.dataDirectory().resolve("members");
            Map<String, String> present = DurableProperties.read(identityFile);
            Map<String, String> old = DurableProperties.read(identityFile);
            old.remove("this-file");
            old.put("format", "5");
            DurableProperties.write(identityFile, old);
            SmallFile labelled = new SmallFile(membersFile, UUID.fromString(old.get("incarnation")));
            Map<String, String> disks = members.equals("missing") ? Map.of() : Map.of("2", "disk");
            switch (members) {
                case "missing" -> Files.delete(membersFile);
                case "old" -> DurableProperties.write(membersFile, disks);
                default -> labelled.write(disks);
            }
            Identity.open(node).close();
            assertThat(DurableProperties.read(identityFile)).isEqualTo(present).containsEntry("format", "7");
            assertThat(labelled.read()).isEqualTo(disks);
        }
    }

    @Test
    void formatSixIsUpgradedWithoutMakingUpForAMissingFile() throws IOException {
        ReplicaOptions node = initialized("six");
        Path identityFile = node.dataDirectory().resolve("identity");
        Map<String, String> present = DurableProperties.read(identityFile);
        Map<String, String> old = DurableProperties.read(identityFile);
        old.put("format", "6");
        DurableProperties.write(identityFile, old);
        Identity.open(node).close();
        assertThat(DurableProperties.read(identityFile)).isEqualTo(present);

        DurableProperties.write(identityFile, old);
        Files.delete(node.dataDirectory().resolve("members"));
        assertThatThrownBy(() -> Identity.open(node).close()).hasMessageContaining("members is missing");
    }

    @Test
    void aDamagedMissingOrOlderFileIsWrittenAnewFromMemory() throws IOException {
        Path path = root.resolve("members");
        SmallFile file = new SmallFile(path, new UUID(1, 2));
        file.write(Map.of());
        byte[] older = Files.readAllBytes(path);
        file.write(Map.of("2", "disk"));
        FoundDamage found = new FoundDamage(new Repairs());
        file.heal(found);
        assertThat(found.count()).isZero();
        for (byte[] wrong : List.of(older, new byte[0])) {
            Files.write(path, wrong);
            file.heal(found);
            assertThat(file.read()).isEqualTo(Map.of("2", "disk"));
        }
        Files.delete(path);
        file.heal(found);
        file.heal(found);
        assertThat(found.count()).isEqualTo(3);
    }
}
