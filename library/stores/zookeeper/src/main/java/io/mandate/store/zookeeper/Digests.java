package io.mandate.store.zookeeper;

import io.mandate.election.spi.SecretFile;
import io.mandate.election.store.StoreException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The users and passwords that a connection is authenticated by. Thread-safe. */
final class Digests {
    /** Each is an entry in the ACL of every new record. */
    private static final int LINES_MAX = 8;

    private final List<String> fixed;
    private final @Nullable SecretFile file;

    Digests(ZooKeeperOptions options) {
        Path path = options.digestFile();
        this.fixed = options.digest().isEmpty() ? List.of() : List.of(options.digest());
        this.file = path == null
                ? null
                : new SecretFile(
                        path,
                        "1 to " + LINES_MAX + " lines of the form user:password",
                        lines -> lines.size() <= LINES_MAX && lines.stream().allMatch(ZooKeeperOptions::isDigest));
    }

    boolean mayChange() {
        return file != null;
    }

    /**
     * Blocks while a file is read.
     *
     * @throws StoreException if the file could never be used
     */
    List<String> read() {
        return file == null ? fixed : file.lines();
    }
}
