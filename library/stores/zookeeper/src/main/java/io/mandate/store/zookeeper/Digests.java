package io.mandate.store.zookeeper;

import io.mandate.election.internal.shared.integration.SecretFile;
import io.mandate.election.store.StoreException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the {@code user:password} pairs for ZooKeeper's digest authentication, from the options or from a file that
 * may be rotated. Thread-safe.
 */
final class Digests {
    /** The limit of credentials in the file, each of which becomes an ACL entry of every new record. */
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
     * Returns the current {@code user:password} pairs, and blocks while it reads the file. If the file has become
     * unusable, it returns the last valid pairs.
     *
     * @throws StoreException if the file is unusable, and has never been read successfully
     */
    List<String> read() {
        return file == null ? fixed : file.lines();
    }
}
