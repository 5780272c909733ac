package io.mandate.server.raft.identity;

import io.mandate.server.files.DamagedFileException;
import io.mandate.server.files.DurableProperties;
import io.mandate.server.raft.ClusterMember;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.ReplicaOptions;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/**
 * The format of the file {@code identity}, which says to which cluster and member a data directory belongs. It is
 * separate from {@link Identity} because the file is also read in directories that the node cannot or must not open.
 */
public final class IdentityFile {
    public static final String FILE = "identity";
    static final String NODE = "node";
    static final String CLUSTER = "cluster";
    static final String MEMBER = "member";

    static final int HEX = 16;

    private IdentityFile() {}

    /** Reads the identity file of a directory. The result is empty if the file is missing or damaged. */
    static Map<String, String> in(Path directory) {
        return DurableProperties.readIfWhole(directory.resolve(FILE));
    }

    /** Returns the initial members that are recorded in the content of an identity file; empty if it records none. */
    static Map<Long, InetSocketAddress> membersOf(Map<String, String> identity) {
        String text = identity.get("members");
        if (text == null) {
            return Map.of();
        }
        Map<Long, InetSocketAddress> members = new TreeMap<>();
        for (String member : text.split(" ", -1)) {
            int at = member.indexOf('@');
            members.put(
                    Long.parseUnsignedLong(member.substring(0, at), HEX),
                    ClusterMember.address(member.substring(at + 1)));
        }
        return members;
    }

    /**
     * Returns the cluster id in a directory's identity file.
     *
     * @throws DamagedFileException if the file is missing or damaged
     * @throws IdentityException if it is of another number of groups or format
     */
    public static long clusterIn(Path directory, ReplicaOptions node) {
        if (!Files.exists(directory.resolve(FILE))) {
            throw new DamagedFileException(directory.resolve(FILE) + " is missing");
        }
        Map<String, String> found = DurableProperties.read(directory.resolve(FILE));
        DirectoryFormat.require(directory, found);
        requireGroups(directory, node.settings().groups(), found);
        return Long.parseUnsignedLong(found.getOrDefault(CLUSTER, ""), HEX);
    }

    static void requireGroups(Path directory, int groups, Map<String, String> found) {
        String initialGroups = found.get("groups");
        if (!Integer.toString(groups).equals(initialGroups)) {
            throw new IdentityException("data directory " + directory + " was initialized with --groups "
                    + initialGroups + " and is now opened with --groups " + groups
                    + ": the number is fixed when a cluster is bootstrapped. Start with --groups " + initialGroups);
        }
    }
}
