package io.mandate.server.raft.identity;

import io.mandate.server.files.DurableProperties;
import io.mandate.server.raft.IdentityException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * A marker file that keeps a node from starting because its data directory has committed writes that the cluster's
 * leader lacks. That happens if a majority was rolled back to older disk images. The finding must survive a restart,
 * because the leader might later send a snapshot, which would silently overwrite the only copy of those writes.
 */
public final class NewerDisk {
    public static final String FILE = "newer-than-cluster";

    private static final String PROOF = "proof";

    private NewerDisk() {}

    /** Marks the directory, and returns the exception that ends the node. */
    public static IdentityException mark(Path dataDirectory, String proof) {
        DurableProperties.write(dataDirectory.resolve(FILE), Map.of(PROOF, proof));
        return refusal(dataDirectory, proof);
    }

    /**
     * Checks that a directory has no mark.
     *
     * @throws IdentityException if it has one
     */
    static void requireUnmarked(Path dataDirectory) {
        Path file = dataDirectory.resolve(FILE);
        if (Files.exists(file)) {
            throw refusal(dataDirectory, DurableProperties.readIfWhole(file).getOrDefault(PROOF, file + " says so"));
        }
    }

    private static IdentityException refusal(Path dataDirectory, String proof) {
        return new IdentityException("the cluster has two histories, because a majority has run on older images of its"
                + " disks. " + dataDirectory + " may have the only copy of acknowledged writes: " + proof + ". To keep"
                + " this node's history, stop the other members, start it with --force-new-cluster, and add them again"
                + " with empty data directories. To keep the leader's, start this node with an empty --data-dir and"
                + " --initial-cluster-state existing if a majority runs, or else the leader with --force-new-cluster");
    }
}
