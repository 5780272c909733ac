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
 * Compares {@code --initial-cluster} with the membership stored in the data directory. The stored membership wins, and
 * the flag may be updated before or after a membership change, so a difference is normally only logged. The start is
 * refused in two cases: the directory belongs to another node or cluster, or it was created for a much smaller cluster,
 * so that the node would serve a separate store.
 */
final class InitialClusterCheck {
    private static final Logger LOG = LoggerFactory.getLogger(InitialClusterCheck.class);

    private InitialClusterCheck() {}

    /**
     * Checks the flags of a start.
     *
     * @param flags the node's options as the operator has given them
     * @param stored the latest members in the node's log and snapshots
     * @throws IdentityException if the node would serve a store of its own, beside the other nodes that its flags name
     */
    static void requireOneStore(ReplicaOptions flags, Identity identity, Members stored) {
        List<String> named =
                flags.peers().values().stream().map(flags::peerUrl).sorted().toList();
        if (identity.isFresh()
                || stored.list().isEmpty()
                || wasRemoved(identity, stored)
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
        boolean isAnyAsStored = named.stream().anyMatch(url -> stored.at(url).isPresent());
        LOG.warn(
                "initial-cluster-differs named={} members={} remedy=\"check --initial-cluster{}\"",
                named,
                urls,
                isAnyAsStored || named.size() == 1
                        ? ""
                        : "; if all addresses have changed, start one member with --force-new-cluster, and add the"
                                + " others again");
    }

    /**
     * Whether this node was removed from the cluster. The checks skip such a node: it stops because of its removal
     * whatever its flags say, and no cluster should be built on its data.
     */
    private static boolean wasRemoved(Identity identity, Members stored) {
        return stored.removed().contains(identity.options().memberId());
    }

    /**
     * Checks a start with another name or cluster token. Both may change, unless the peer URLs show that the flags were
     * meant for another directory.
     *
     * @throws IdentityException if the flags describe another member, or another cluster
     */
    static void requireOwnDirectory(ReplicaOptions flags, Identity identity, Members stored) {
        String former = identity.formerName().orElse(null);
        if (former == null || stored.list().isEmpty() || wasRemoved(identity, stored)) {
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

    /**
     * Whether the directory is that of a member of a larger cluster, but the flags have neither this member's peer URL
     * nor any other's. They are then the flags of a copy, or of a member whose {@code --initial-*} flags were removed.
     */
    static boolean mayBeCopy(ReplicaOptions flags, Identity identity, Members stored) {
        String ownUrl = flags.peerUrl(flags.ownAddress());
        return stored.list().size() > 1
                && !namesAnother(flags, identity, stored)
                && stored.find(identity.options().memberId())
                        .filter(self -> !Members.isSameUrl(self.peerUrl(), ownUrl))
                        .isPresent();
    }

    static boolean namesAnother(ReplicaOptions flags, Identity identity, Members members) {
        return flags.others().values().stream()
                .flatMap(address -> members.at(flags.peerUrl(address)).stream())
                .anyMatch(member -> member.id() != identity.options().memberId());
    }

    /**
     * Whether the cluster lists this node's present peer URL, and the disk began with another one. The flags may then
     * name no other stored member, because the first member that moves may already have the future URLs of the others.
     */
    private static boolean wasMovedHere(Identity identity, Members stored, String ownUrl) {
        ReplicaOptions first = identity.options();
        return stored.list().size() > 1
                && stored.at(ownUrl).isPresent()
                && !Members.isSameUrl(first.peerUrl(first.ownAddress()), ownUrl);
    }

    /**
     * Whether the stored cluster has never changed its members, and is at most half as large as the one in the flags.
     */
    private static boolean hasAlwaysBeenAMinorityOf(List<String> named, Members stored) {
        return stored.version() == 1 && 2 * stored.list().size() <= named.size();
    }
}
