package io.mandate.server.raft.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.server.LoggedLines;
import io.mandate.server.cluster.InitialCluster;
import io.mandate.server.files.DamagedFileException;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.ReplicaOptions;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A wrong {@code --data-dir} does not begin an empty store. */
class MistakenDirectoryTest {
    @TempDir
    Path root;

    private ReplicaOptions node(String name, String directory) {
        URI url = URI.create("http://" + name + ".invalid:2380");
        return new InitialCluster(name, Map.of(name, url), "token").stopped(root.resolve(directory), 1);
    }

    private void create(String... files) throws IOException {
        for (String file : files) {
            Files.createDirectories(root.resolve(file).getParent());
            Files.createFile(root.resolve(file));
        }
    }

    private void initialize(String name, String directory) throws IOException {
        try (Identity identity = Identity.open(node(name, directory))) {
            assertThat(identity.isFresh()).isTrue();
            identity.beginInitializing();
            create(directory + "/log/segment");
            identity.initialize();
        }
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.sorted().toList();
        }
    }

    private void assertRefusedAndUntouched(String directory, String remedy) throws IOException {
        List<Path> before = files();
        assertThatThrownBy(() -> Identity.open(node("n1", directory)).close(), directory)
                .isInstanceOf(IdentityException.class)
                .hasMessageContaining(remedy);
        assertThat(files()).isEqualTo(before);
    }

    @Test
    void etcdsDirectoryIsRefusedWithItsParentsAndItsParts() throws IOException {
        create("a/lib/etcd/member/snap/db", "b/member/wal/0000000000000000-0000000000000000.wal");
        for (String directory :
                List.of("a", "a/lib", "a/lib/etcd", "a/lib/etcd/member", "a/lib/etcd/member/snap", "b", "b/member")) {
            assertRefusedAndUntouched(directory, "mandate copy");
        }
        initialize("n1", "a/lib/etcd/beside");
    }

    @Test
    void aSeparateWalOfEtcdDoesNotClaimItsNeighbours() throws IOException {
        create("srv/wal/0000000000000000-0000000000000000.wal");
        assertRefusedAndUntouched("srv/wal", "mandate copy");
        initialize("n1", "srv/mandate");
    }

    @Test
    void theParentsAndTheChildrenOfTheNodesDirectoryAreRefused() throws IOException {
        initialize("n1", "lib/mandate/data");
        for (String directory : List.of("", "/mandate", "/mandate/data/log", "/mandate/data/snapshots/0")) {
            assertRefusedAndUntouched("lib" + directory, "Start with --data-dir " + root.resolve("lib/mandate/data"));
        }
        assertRefusedAndUntouched("lib/mandate/data/data", "is inside the data directory");
    }

    @Test
    void otherNodesMayNestTheirDirectories() throws IOException {
        initialize("n1", "outer/middle");
        initialize("n2", "outer");
        initialize("n3", "outer/middle/inner");
    }

    @Test
    void aDirectoryThatHasOnlyItsMembersLeftIsDamaged() throws IOException {
        initialize("n1", "data");
        Files.delete(root.resolve("data/identity"));
        Files.delete(root.resolve("data/log/segment"));
        assertThatThrownBy(() -> Identity.open(node("n1", "data")).close())
                .isInstanceOf(DamagedFileException.class)
                .hasMessageContaining("identity is missing");
    }

    @Test
    void unknownFilesAreLoggedButThoseOfFileSystemsAreNot() throws IOException {
        create("volume/lost+found/1", "volume/.snapshot/1", "home/notes.txt");
        try (LoggedLines logged = LoggedLines.of(MistakenDirectory.class)) {
            initialize("n1", "volume");
            assertThat(logged.all()).isEmpty();
            initialize("n1", "home");
            assertThat(logged.all()).singleElement().asString().contains("WARN data-dir-not-empty", "notes.txt");
        }
    }
}
