package io.mandate.server.raft.identity;

import io.mandate.server.files.DamagedFileException;
import io.mandate.server.files.DurableProperties;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * A marker file in a data directory whose files pass their checksums but are known to be wrong, as when their data
 * differ from the other replicas. The next start treats the directory as damaged, and {@link DiskRepair} replaces it.
 */
public final class UntrustedDisk {
    public static final String FILE = "untrusted";

    private static final String REASON = "reason";

    private UntrustedDisk() {}

    /**
     * Marks a directory, and returns when the mark is durable. The caller stops the node from serving.
     *
     * @param reason for the operator: what is wrong with the data
     * @throws java.io.UncheckedIOException if the disk fails
     */
    public static synchronized void mark(Path dataDirectory, String reason) {
        DurableProperties.write(dataDirectory.resolve(FILE), Map.of(REASON, reason.replaceAll("\\p{Cntrl}", " ")));
    }

    /**
     * Checks that a directory has no mark.
     *
     * @throws DamagedFileException if it has one, even a damaged one
     */
    public static void requireTrusted(Path dataDirectory) {
        Path file = dataDirectory.resolve(FILE);
        if (Files.exists(file)) {
            throw new DamagedFileException(file + " says that the data of this node must not be trusted: "
                    + DurableProperties.read(file).get(REASON));
        }
    }
}
