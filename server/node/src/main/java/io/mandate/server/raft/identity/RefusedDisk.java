package io.mandate.server.raft.identity;

import io.mandate.server.files.DurableProperties;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.ReplicaOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * A marker file that keeps a node from bootstrapping a cluster that already exists. It is written when another member
 * reports that it knew this member with another disk, which means that this node has lost its data. That member may be
 * down at the next start, so the finding is stored.
 */
public final class RefusedDisk {
    public static final String FILE = "cluster-exists";

    private static final String CLUSTER = "cluster";
    private static final String SURVIVOR = "survivor";

    private RefusedDisk() {}

    /**
     * Marks the directory, and returns the exception that ends the node.
     *
     * @param survivor the member that knew this one with another disk
     */
    public static IdentityException mark(ReplicaOptions node, long survivor) {
        String url = node.peerUrl(node.peers().getOrDefault(survivor, node.ownAddress()));
        DurableProperties.write(
                node.dataDirectory().resolve(FILE), Map.of(CLUSTER, Long.toHexString(node.clusterId()), SURVIVOR, url));
        return refusal(node.dataDirectory(), url);
    }

    /**
     * Checks for the marker. A marked directory with data never starts again. A marked directory without data may join
     * the existing cluster, or bootstrap a cluster with another id.
     *
     * @throws IdentityException if the node must not start
     */
    static void requireNotRefused(ReplicaOptions node) {
        Path directory = node.dataDirectory();
        boolean hasData = Files.exists(directory.resolve(IdentityFile.FILE));
        if (!Files.exists(directory.resolve(FILE)) || (!hasData && node.joinExisting())) {
            return;
        }
        Map<String, String> mark = DurableProperties.readIfWhole(directory.resolve(FILE));
        String cluster = Long.toHexString(node.clusterId());
        if (hasData || cluster.equals(mark.getOrDefault(CLUSTER, cluster))) {
            throw refusal(directory, mark.getOrDefault(SURVIVOR, "another peer URL"));
        }
    }

    private static IdentityException refusal(Path directory, String survivor) {
        return new IdentityException("the cluster rejects this node: the member at " + survivor + " knew it with"
                + " another disk, so data directory " + directory + " lacks the cluster's data, and would be a second"
                + " store. If a majority of the members has its data, start this node with an empty --data-dir and"
                + " --initial-cluster-state existing. If not, start the survivor with --force-new-cluster and add the"
                + " other members again. To give up the survivor's data instead, stop it for good, and start this node"
                + " with --force-new-cluster or delete "
                + directory.resolve(FILE));
    }
}
