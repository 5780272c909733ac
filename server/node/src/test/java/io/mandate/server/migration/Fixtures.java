package io.mandate.server.migration;

import static java.util.Objects.requireNonNull;

import io.mandate.server.cluster.InitialCluster;
import io.mandate.server.files.Sha256;
import io.mandate.server.raft.ReplicaOptions;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The files that 5c16062 wrote. The README beside them says what they contain. */
final class Fixtures {
    static final String TOKEN = "etcd-cluster";
    static final String FIRST_SEGMENT = "log/0000000000000001.log";

    private Fixtures() {}

    static Path unpack(String name, Path directory) throws IOException {
        try (ZipInputStream zip =
                new ZipInputStream(requireNonNull(Fixtures.class.getResourceAsStream(name + ".zip")))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
        return directory;
    }

    static URI peerUrl(int node) {
        return URI.create("http://127.0.0.1:" + (21_380 + node));
    }

    /** The node of node.zip. */
    static ReplicaOptions single(Path unpacked) {
        return new InitialCluster("n1", Map.of("n1", peerUrl(1)), TOKEN).stopped(unpacked.resolve("n1"), 2);
    }

    /** Node 1, 2 or 3 of cluster.zip. */
    static ReplicaOptions member(Path unpacked, int node) {
        return new InitialCluster("n" + node, Map.of("n1", peerUrl(1), "n2", peerUrl(2), "n3", peerUrl(3)), TOKEN)
                .stopped(unpacked.resolve("n" + node), 3);
    }

    /** The digest of each file in a directory, by its relative name. */
    static Map<String, String> contents(Path directory) throws IOException {
        Map<String, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                byte[] digest = Sha256.digest().digest(Files.readAllBytes(file));
                contents.put(
                        directory.relativize(file).toString(), HexFormat.of().formatHex(digest));
            }
        }
        return contents;
    }

    static void flipBit(Path file, int offset) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[offset] ^= 1;
        Files.write(file, bytes);
    }
}
