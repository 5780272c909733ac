package io.mandate.server.raft.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.server.cluster.InitialCluster;
import io.mandate.server.files.DamagedFileException;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.codec.MemberResponse;
import io.mandate.server.raft.transport.PeerHello;
import io.mandate.server.raft.transport.PeerVersions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a repair does to the files, with a stand-in for the cluster's answer. */
class DiskRepairTest {
    private static final List<String> FILES = List.of("identity", "members", "log", "snapshots");

    @TempDir
    Path root;

    private static DamagedFileException damage() {
        return new DamagedFileException("log/segment is damaged");
    }

    private ReplicaOptions node(String directory, String... others) {
        Map<String, URI> urls = new TreeMap<>();
        Stream.concat(Stream.of("n1"), Stream.of(others))
                .forEach(name -> urls.put(name, URI.create("http://" + name + ".invalid:2380")));
        return new InitialCluster("n1", urls, "token").stopped(root.resolve(directory), 1);
    }

    private static void fill(ReplicaOptions node, String content) throws IOException {
        for (String part : List.of("log", "snapshots")) {
            Files.writeString(
                    Files.createDirectories(node.dataDirectory().resolve(part)).resolve("file"), content);
        }
    }

    private static ReplicaOptions initialized(ReplicaOptions node) throws IOException {
        try (Identity identity = Identity.open(node)) {
            identity.initialize();
            identity.disks()
                    .rejectionOf(
                            new PeerHello(PeerVersions.SUPPORTED, 1, 9, 1, new UUID(9, 9), "http://n9.invalid:2380"),
                            true);
        }
        fill(node, "first");
        return node;
    }

    private static Map<Path, String> contents(Path directory) throws IOException {
        Map<Path, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(directory.relativize(file), Files.readString(file));
            }
        }
        contents.remove(Path.of("lock"));
        return contents;
    }

    private static Function<List<InetSocketAddress>, MemberResponse> agreeing(long cluster) {
        return others -> new MemberResponse(cluster, Members.NONE);
    }

    private static void repair(ReplicaOptions node) throws IOException {
        new DiskRepair(node, damage()).run(agreeing(node.clusterId()));
        DiskRepair.finish(node.dataDirectory());
    }

    @Test
    void noFileChangesUnlessThisClusterHasAgreed() throws IOException {
        ReplicaOptions node = initialized(node("data", "n2", "n3"));
        Map<Path, String> before = contents(node.dataDirectory());
        assertThatThrownBy(() -> new DiskRepair(node, damage()).run(others -> {
                    throw new IdentityException("no leader");
                }))
                .isInstanceOf(DamagedFileException.class)
                .hasMessageContainingAll("log/segment is damaged", "no leader", "--force-new-cluster");
        assertThatThrownBy(() -> new DiskRepair(node, damage()).run(agreeing(node.clusterId() + 1)))
                .hasMessageContaining("they belong to cluster");
        assertThat(contents(node.dataDirectory())).isEqualTo(before);
    }

    @Test
    void theMembersInTheFilesAreAskedAfterThoseInTheFlags() throws IOException {
        long cluster = initialized(node("data", "n2")).clusterId();
        List<String> asked = new ArrayList<>();
        new DiskRepair(node("data", "n3"), damage()).run(others -> {
            others.forEach(address -> asked.add(address.getHostString()));
            return new MemberResponse(cluster, Members.NONE);
        });
        assertThat(asked).containsExactly("n3.invalid", "n9.invalid", "n2.invalid");
    }

    @Test
    void aCrashAfterAnyMoveLeadsToAnotherRepairThatKeepsTheFirstFiles() throws IOException {
        for (int moved = 0; moved <= FILES.size(); moved++) {
            ReplicaOptions node = initialized(node("moved-" + moved, "n2", "n3"));
            Path directory = node.dataDirectory();
            Map<Path, String> before = contents(directory);
            Path copy = Files.createDirectory(directory.resolve(DiskRepair.UNFINISHED));
            for (String name : FILES.subList(0, moved)) {
                Files.move(directory.resolve(name), copy.resolve(name));
            }
            assertThatThrownBy(() -> Identity.open(node).close()).hasMessageContaining("a repair was interrupted");
            if (moved == FILES.size()) {
                fill(node, "of the interrupted repair");
            }
            repair(node);
            assertThat(contents(directory.resolve("damaged.1"))).isEqualTo(before);
            assertThat(contents(directory)).hasSameSizeAs(before);
        }
    }

    @Test
    void allCopiesAreKeptUntilTheNodeHasCaughtUpAndThenTheLatestTwoAndTheOperatorsFiles() throws IOException {
        ReplicaOptions node = initialized(node("data", "n2", "n3"));
        Files.writeString(node.dataDirectory().resolve("settings.yaml"), "kept");
        for (String content : List.of("first", "second", "third")) {
            fill(node, content);
            repair(node);
        }
        assertThat(node.dataDirectory().resolve("damaged.3/log/file")).hasContent("first");
        DiskRepair.deleteOldCopies(node.dataDirectory());
        assertThat(contents(node.dataDirectory()).values())
                .containsExactly("third", "third", "second", "second", "kept");
    }

    @Test
    void aMarkedDiskIsDamagedEvenIfTheMarkIs() throws IOException {
        ReplicaOptions node = initialized(node("data", "n2", "n3"));
        UntrustedDisk.mark(node.dataDirectory(), "its hash\ndiffers");
        assertThatThrownBy(() -> Identity.open(node).close())
                .isInstanceOf(DamagedFileException.class)
                .hasMessageContaining("its hash differs");
        Files.write(node.dataDirectory().resolve(UntrustedDisk.FILE), new byte[0]);
        assertThatThrownBy(() -> Identity.open(node).close()).isInstanceOf(DamagedFileException.class);
    }
}
