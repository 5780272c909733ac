package io.mandate.server.raft.membership;

import io.mandate.raft.Configuration;
import io.mandate.server.raft.ClusterMember;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.group.RaftGroup;
import io.mandate.server.raft.loop.LoopTasks;
import io.mandate.server.raft.transport.PeerNetwork;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the ids and addresses of this node's peers, and keeps the network connected to them. The peers are the members
 * in the configurations of this node's groups, which follow the target {@link Members} with a delay.
 *
 * <p>Thread-safe, except for {@link #refresh}, which runs on the node's loop.
 */
public final class PeerDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(PeerDirectory.class);

    /** Limits how many nodes are accepted while this node cannot tell whether they are members. */
    private static final int STRANGERS_MAX = Configuration.MEMBERS_MAX;

    private final PeerNetwork network;
    private final LoopTasks loop;
    private final List<RaftGroup> groups;
    private final RaftGroup groupZero;
    private final long self;

    /**
     * The peer URLs that nodes have reported in their hellos, by id, if they differ from the URLs in the membership.
     * After a member has moved, the reported URL is the newer one.
     */
    private final Map<Long, String> reported = new ConcurrentHashMap<>();

    /** The URLs of all members of this node's groups, by id, including those that are leaving. */
    private volatile Map<Long, String> connectable;

    /**
     * The ids of all members of this node's groups, including leaving members whose URLs may be unknown, and whether
     * that set is complete. It is complete if every group on this node has committed the latest membership; otherwise a
     * member that another node needs may be missing from it.
     */
    private volatile Known known;

    private volatile String ownUrl;

    private record Known(Set<Long> members, boolean isComplete) {}

    // Only the loop uses what follows.

    /** Whether the groups have been restored from disk. Their members are unknown until then. */
    private boolean started;

    private String checkedUrl = "";

    public PeerDirectory(ReplicaOptions options, PeerNetwork network, LoopTasks loop, List<RaftGroup> groups) {
        this.ownUrl = options.peerUrl(options.ownAddress());
        this.network = network;
        this.loop = loop;
        this.groups = groups;
        this.groupZero = groups.get(0);
        this.self = options.memberId();
        this.connectable = Members.initial(options).peerUrls();
        this.known = new Known(connectable.keySet(), false);
    }

    private Members members() {
        return groupZero.replica().members();
    }

    /** Whether a node belongs to the cluster, or to a group that it has not left yet. */
    public boolean isMember(long id) {
        return known.members().contains(id) || members().contains(id);
    }

    /** Whether a node was a member of the cluster, and no group of this node has it any more. */
    public boolean isRemoved(long id) {
        Known present = known;
        return present.isComplete()
                && !present.members().contains(id)
                && members().removed().contains(id);
    }

    /** Whether the member with this peer URL has joined with a disk. */
    public boolean hasDiskAt(String peerUrl) {
        return members()
                .at(peerUrl)
                .filter(member -> !member.disk().equals(ClusterMember.NO_DISK))
                .isPresent();
    }

    /**
     * Whether an unknown node may connect. That is allowed while this node has no leader or a group is behind, because
     * the node may be a new member that leads or is needed for an election. Raft does not need this check at all
     * (thesis §4.1); it only keeps out nodes that do not belong here.
     */
    public boolean mayBeNew() {
        return !isUpToDate() && reported.size() < STRANGERS_MAX;
    }

    /** Whether this node follows a leader, and every group has the latest members. */
    public boolean isUpToDate() {
        return known.isComplete() && groupZero.replica().status().hasLeader();
    }

    /** Sets this node's present peer URL, which may not be the one with which its disk began. */
    public void runsAt(String peerUrl) {
        ownUrl = peerUrl;
    }

    /** The peer URLs of those that are {@linkplain #isMember members}, by their ids. */
    public Map<Long, String> peerUrls() {
        Map<Long, String> urls = new HashMap<>(members().peerUrls());
        urls.putAll(connectable);
        return urls;
    }

    public boolean mayConnect(long id) {
        return isMember(id) || mayBeNew();
    }

    /** Records the peer URL that an accepted node has reported, which is new to this node if the other has moved. */
    public void isAt(long id, String peerUrl) {
        if (ClusterMember.isPeerUrl(peerUrl)) {
            String former = peerUrl.equals(connectable.get(id)) ? reported.remove(id) : reported.put(id, peerUrl);
            loop.execute(() -> {
                connect();
                if (former != null && !former.equals(peerUrl)) {
                    // A copy of the member may run at the former URL, and must get no messages.
                    network.reconnect(id);
                }
            });
        }
    }

    /**
     * Updates the peers and their connections from the groups' current configurations. Must not be called before the
     * groups are restored.
     */
    void refresh() {
        started = true;
        connect();
        if (isUpToDate()) {
            members().find(self).map(ClusterMember::peerUrl).ifPresent(this::warnIfElsewhere);
        }
    }

    /** Connects to the members that the groups have now. Runs on the loop. */
    private void connect() {
        if (!started) {
            return;
        }
        // Ignores a membership from before this node was added, which is older than the one it joined with. Until its
        // log has a later one, the node answers every node that connects to it.
        groups.stream()
                .map(group -> Members.of(group.core().configuration()))
                .max(Comparator.comparingLong(Members::version))
                .filter(latest -> latest.contains(self) || latest.removed().contains(self))
                .ifPresent(this::know);
        Map<Long, String> urls = new HashMap<>(connectable);
        reported.keySet().removeIf(member -> !urls.containsKey(member) && !mayBeNew());
        reported.forEach(urls::putIfAbsent);
        urls.remove(self);
        network.changeMembers(urls.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, member -> addresses(member.getKey(), member.getValue()))));
    }

    private void know(Members latest) {
        Set<Long> present = new HashSet<>();
        boolean complete = true;
        for (RaftGroup group : groups) {
            Configuration configuration = group.core().configuration();
            present.addAll(configuration.members());
            // A leader that removes itself needs its connections to commit that, and to name its successor.
            present.addAll(group.replica().appliedConfiguration().members());
            if (group.replica().status().hasLeader()) {
                present.add(group.replica().status().leaderId());
            }
            complete &= group.core().isConfigurationCommitted()
                    && Members.of(configuration).version() == latest.version();
        }
        Map<Long, String> urls = new HashMap<>();
        for (long member : present) {
            Optional.ofNullable(connectable.getOrDefault(member, reported.get(member)))
                    .ifPresent(url -> urls.put(member, url));
        }
        for (ClusterMember member : latest.list()) {
            present.add(member.id());
            urls.put(member.id(), member.peerUrl());
        }
        connectable = Map.copyOf(urls);
        known = new Known(Set.copyOf(present), complete);
    }

    private List<InetSocketAddress> addresses(long member, String url) {
        return Stream.of(url, reported.getOrDefault(member, url))
                .distinct()
                .map(ClusterMember::address)
                .toList();
    }

    /**
     * Warns if the membership has another peer URL for this node than the one at which it runs. Existing connections
     * are kept, so the mistake would otherwise show only after a restart.
     */
    private void warnIfElsewhere(String decidedUrl) {
        if (!decidedUrl.equals(checkedUrl) && !Members.isSameUrl(decidedUrl, ownUrl)) {
            LOG.warn(
                    "peer-url-differs decided={} own={} remedy=\"restart this node at the decided URL, or change that"
                            + " URL with 'mandate member update'\"",
                    decidedUrl,
                    ownUrl);
        }
        checkedUrl = decidedUrl;
    }
}
