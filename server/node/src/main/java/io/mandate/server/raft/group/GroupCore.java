package io.mandate.server.raft.group;

import io.mandate.raft.Configuration;
import io.mandate.raft.RaftCore;
import io.mandate.server.raft.transport.PeerNetwork;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The {@link RaftCore} of a group, which exists from the group's start on, and what it knows of the group's members.
 * Runs on the node's loop.
 */
public final class GroupCore {
    /** The lag with which a member is in sync: some milliseconds of replication. */
    private static final long LAG_ENTRIES_MAX = 64;

    private final int group;
    private final long self;
    private final PeerNetwork network;

    /** Null until the group starts, which it does on another thread. */
    private volatile @Nullable RaftCore core;

    GroupCore(GroupContext context) {
        this.group = context.group();
        this.self = context.self();
        this.network = context.network();
    }

    void start(RaftCore restored) {
        core = restored;
    }

    RaftCore get() {
        RaftCore started = core;
        if (started == null) {
            throw new IllegalStateException("group " + group + " has not been started");
        }
        return started;
    }

    /** The latest members of the group, committed or not. */
    public Configuration configuration() {
        return get().configuration();
    }

    /** Whether the latest configuration is in force for good. */
    public boolean isConfigurationCommitted() {
        return get().isConfigurationCommitted();
    }

    /** Whether this member leads, and another one waits for what the background thread must read. */
    public boolean awaitsBackground() {
        return get().awaitsCaller();
    }

    /** Leaves the group to others: one of these members takes over if this one leads, and it does not campaign. */
    public void withdraw(List<Long> successors, long nowNanos) {
        RaftCore raft = get();
        List<Long> inOrder = new ArrayList<>(successors);
        Collections.rotate(inOrder, -group); // spreads the groups over them
        raft.advanceTo(nowNanos);
        raft.abstain(true);
        raft.resign(inOrder);
    }

    /** Campaigns again when there is no leader. */
    public void rejoin() {
        get().abstain(false);
    }

    int voters() {
        return configuration().voters().size();
    }

    /** The voters that are connected, including this member. */
    int connectedVoters() {
        return (int) configuration().voters().stream()
                .filter(voter -> voter == self || network.isConnected(voter))
                .count();
    }

    /** Whether a member has all of the log but the latest entries, as far as this leader knows. */
    public boolean keepsUp(long member) {
        RaftCore.Status status = get().status();
        return status.last().index() - matchIndex(status, member) <= LAG_ENTRIES_MAX;
    }

    /** Whether a member is connected, has responded to this leader, and {@linkplain #keepsUp keeps up}. */
    public boolean isInSync(long member) {
        return network.isConnected(member) && partOf(member) > 0 && keepsUp(member);
    }

    /** How much of this leader's log a member has, from 0 to 1. */
    public double partOf(long member) {
        RaftCore.Status status = get().status();
        return (double) matchIndex(status, member) / status.last().index();
    }

    /**
     * The first connected voter of a list that keeps up, or else the one that has the most of the log; none if no other
     * voter is connected.
     */
    public OptionalLong successor(List<Long> inOrder) {
        RaftCore.Status status = get().status();
        List<Long> candidates = inOrder.stream()
                .filter(member ->
                        member != self && status.configuration().isVoter(member) && network.isConnected(member))
                .toList();
        return candidates.stream()
                .filter(this::keepsUp)
                .findFirst()
                .or(() -> candidates.stream().max(Comparator.comparing(member -> matchIndex(status, member))))
                .map(OptionalLong::of)
                .orElse(OptionalLong.empty());
    }

    private static long matchIndex(RaftCore.Status status, long member) {
        return status.matchIndexes().getOrDefault(member, 0L);
    }
}
