package io.mandate.server.raft.identity;

import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.ReplicaOptions;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares {@code --initial-cluster} with the members that a data directory has. The stored members count, and flags
 * may lag behind a change of members or run ahead of it. So a difference is only logged, unless it is the trace of a
 * node that was restored or first started without the flag.
 */
public final class InitialClusterCheck {
    private static final Logger LOG = LoggerFactory.getLogger(InitialClusterCheck.class);

    private InitialClusterCheck() {}

    /**
     * Checks the flags of a start.
     *
     * @param flags the node's options as the operator has given them
     * @param stored the latest members in the node's log and snapshots
     * @throws IdentityException if the node would serve a store of its own, beside the other nodes that its flags name
     */
    public static void requireOneStore(ReplicaOptions flags, Identity identity, Members stored) {
        List<String> named =
                flags.peers().values().stream().map(flags::peerUrl).sorted().toList();
        if (identity.isFresh()
                || stored.list().isEmpty()
                || named.stream().allMatch(url -> stored.at(url).isPresent())) {
            return;
        }
        List<String> urls = stored.peerUrls().values().stream().sorted().toList();
        if (hasAlwaysBeenAMinorityOf(named, stored) && !identity.mayBeForced(flags)) {
            throw new IdentityException("data directory " + flags.dataDirectory() + " belongs to a cluster of " + urls
                    + ", but --initial-cluster names " + named + ": this node would serve a store of its own. If it was"
                    + " restored, restore every member again with this --initial-cluster. If its cluster shall grow,"
                    + " start it with only its present members in --initial-cluster, and add the others with"
                    + " 'mandate member add'");
        }
        LOG.warn("initial-cluster-differs named={} members={} remedy=\"check --initial-cluster\"", named, urls);
    }

    /** Two such clusters fit into the one that the flags describe, and no removal of members explains it. */
    private static boolean hasAlwaysBeenAMinorityOf(List<String> named, Members stored) {
        return stored.version() == 1 && 2 * stored.list().size() <= named.size();
    }
}
