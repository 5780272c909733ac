package io.mandate.server.raft.identity;

import io.mandate.server.meter.Quoted;
import io.mandate.server.raft.ClusterMember;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.ReplicaOptions;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares {@code --initial-cluster} with the members that a data directory has. The stored members count, and flags
 * may lag behind a change of members or run ahead of it. So a difference is only logged, unless it is the trace of a
 * node that was restored or first started without the flag, or of a directory that belongs to another node.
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
        LOG.warn(
                "initial-cluster-differs named={} members={} remedy=\"check --initial-cluster; if all addresses have"
                        + " changed, start one member with --force-new-cluster, and add the others again\"",
                named,
                urls);
    }

    /**
     * Checks a start with another name or cluster token. Both may change, unless the peer URLs show that the flags were
     * meant for another directory.
     *
     * @throws IdentityException if the flags describe another member, or another cluster
     */
    public static void requireOwnDirectory(ReplicaOptions flags, Identity identity, Members stored) {
        String former = identity.formerName().orElse(null);
        if (former == null || stored.list().isEmpty()) {
            return;
        }
        long self = identity.options().memberId();
        String ownUrl = flags.peerUrl(flags.ownAddress());
        List<Long> othersNamed = flags.others().values().stream()
                .flatMap(address -> stored.at(flags.peerUrl(address)).stream())
                .map(ClusterMember::id)
                .toList();
        boolean isOfAnotherMember = othersNamed.contains(self)
                || stored.at(ownUrl).filter(member -> member.id() != self).isPresent();
        boolean isOfAnotherCluster =
                othersNamed.isEmpty() && !flags.others().isEmpty() && !wasMovedHere(identity, stored, ownUrl);
        if (isOfAnotherMember || isOfAnotherCluster) {
            throw new IdentityException("data directory " + flags.dataDirectory() + " belongs to another node or"
                    + " cluster: to " + former + ", which is " + Long.toHexString(self) + " of the members "
                    + stored.list() + ", and this is " + flags.node() + " at " + ownUrl + ". Check --data-dir. To serve"
                    + " these data, name those members in --initial-cluster, each with its own peer URL. If the others"
                    + " are gone, or all URLs have changed, start one node with --force-new-cluster");
        }
        LOG.info("node-renamed from={} to={}", Quoted.of(former), Quoted.of(flags.node()));
    }

    /** The flags of the first member that moves may already have the future URLs of the others. */
    private static boolean wasMovedHere(Identity identity, Members stored, String ownUrl) {
        ReplicaOptions first = identity.options();
        return stored.list().size() > 1
                && stored.at(ownUrl).isPresent()
                && !Members.isSameUrl(first.peerUrl(first.ownAddress()), ownUrl);
    }

    /** Two such clusters fit into the one that the flags describe, and no removal of members explains it. */
    private static boolean hasAlwaysBeenAMinorityOf(List<String> named, Members stored) {
        return stored.version() == 1 && 2 * stored.list().size() <= named.size();
    }
}
