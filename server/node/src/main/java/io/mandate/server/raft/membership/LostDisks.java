package io.mandate.server.raft.membership;

import io.mandate.server.raft.MemberRequest;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.group.RaftGroup;
import io.mandate.server.raft.transport.PeerNetwork;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tells the groups which members will not come back with their data: another disk asks for their place, or they were
 * removed. An election that needs every voter must not wait for these, because it takes a leader to replace them. Runs
 * on the node's loop, once the groups are restored.
 */
final class LostDisks {
    private final PeerNetwork network;
    private final List<RaftGroup> groups;

    /** The members for whose place another disk has asked since they were last connected. */
    private final Set<Long> displaced = new HashSet<>();

    LostDisks(PeerNetwork network, List<RaftGroup> groups) {
        this.network = network;
        this.groups = groups;
    }

    /** A node with an empty or damaged disk asks for its place. */
    void joinRequested(MemberRequest join) {
        for (RaftGroup group : groups) {
            Members.of(group.core().configuration())
                    .at(join.peerUrl())
                    .filter(member -> !member.disk().equals(join.disk()))
                    .ifPresent(member -> displaced.add(member.id()));
        }
        refresh();
    }

    void refresh() {
        displaced.removeIf(member -> network.isConnected(member)
                || groups.stream()
                        .noneMatch(group -> group.core().configuration().isMember(member)));
        for (RaftGroup group : groups) {
            group.core()
                    .setLostDisks(group.core().configuration().members().stream()
                            .filter(member -> !network.isConnected(member) && isLost(member, group))
                            .collect(Collectors.toUnmodifiableSet()));
        }
    }

    private boolean isLost(long voter, RaftGroup group) {
        return displaced.contains(voter) || isRemoved(voter, group) || isRemoved(voter, groups.get(0));
    }

    private static boolean isRemoved(long voter, RaftGroup asKnownTo) {
        return Members.of(asKnownTo.core().configuration()).removed().contains(voter);
    }
}
