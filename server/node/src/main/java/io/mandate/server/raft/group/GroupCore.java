package io.mandate.server.raft.group;

import io.mandate.raft.Configuration;
import io.mandate.raft.HardState;
import io.mandate.raft.Message;
import io.mandate.raft.Position;
import io.mandate.raft.RaftCore;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.leader.Electorate;
import io.mandate.server.raft.transport.PeerNetwork;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a group's {@link RaftCore}, which is created only when the group starts. It controls whether this member may
 * campaign, tells which members are in sync, and logs when a member may have lost acknowledged entries. Runs on the
 * node's loop.
 */
public final class GroupCore {
    private static final Logger LOG = LoggerFactory.getLogger(GroupCore.class);

    /** A member that lags by at most this many entries counts as in sync. That is a few milliseconds of replication. */
    private static final long LAG_ENTRIES_MAX = 64;

    private final int group;
    private final long self;
    private final PeerNetwork network;

    /** The Raft core; null until the group starts. It is volatile because another thread starts the group. */
    private volatile @Nullable RaftCore core;

    /** For each other member, the nonce of its latest recovery, so that each recovery is logged only once. */
    private final Map<Long, Long> recoveries = new HashMap<>();

    /** Whether the latest hard state says that this member may have lost entries that it had acknowledged. */
    private boolean possiblyTruncated;

    private Set<Long> givenUp = Set.of();
    private boolean withdrawn;
    private volatile boolean awaitsInitialMembers;

    GroupCore(GroupContext context) {
        this.group = context.group();
        this.self = context.self();
        this.network = context.network();
    }

    void start(RaftCore restored) {
        HardState hardState = restored.hardState();
        possiblyTruncated = hardState.isPossiblyTruncated();
        if (possiblyTruncated) {
            LOG.warn(
                    "log-in-doubt group={} last={} may-have-had={} effect=\"until it has caught up, this member helps"
                            + " to elect a leader with a shorter log only if all members agree\"",
                    group,
                    restored.last(),
                    hardState.isRecovering() ? "anything" : hardState.possiblyLost());
        }
        restored.giveUp(givenUp);
        core = restored;
    }

    /** Whether a rollback check proves that this node's disk has been rolled back; logs it if so. */
    public boolean isRefutedBy(Message.RollbackCheck rollbackCheck) {
        RaftCore raft = get();
        boolean refuted = raft.isRefutedBy(rollbackCheck);
        if (refuted) {
            LOG.warn(
                    "disk-went-back group={} term={} last={} had-term={} had-entry={} proof-from={} effect=\"the data"
                            + " directory is an older copy: this member does not count until the leader has heard"
                            + " from all voters\"",
                    group,
                    raft.term(),
                    raft.last(),
                    rollbackCheck.seenTerm(),
                    rollbackCheck.acknowledged(),
                    Long.toHexString(rollbackCheck.from()));
        }
        return refuted;
    }

    /** Begins this member's recovery, because the node's disk was found to be rolled back. */
    public void beginRecovery(long nowNanos) {
        get().advanceTo(nowNanos);
        get().beginRecovery();
    }

    /** See {@link RaftCore#giveUp}. Is called before the group starts. */
    void giveUp(Set<Long> members) {
        givenUp = Set.copyOf(members);
    }

    /** Logs, once for each recovery, that another member reports a rollback of its disk. */
    void recoveryRequested(Message.RecoveryRequest request) {
        recoveries.keySet().retainAll(configuration().members());
        Long logged = recoveries.put(request.from(), request.nonce());
        if (logged == null || logged != request.nonce()) {
            LOG.warn(
                    "member-went-back group={} member={} absent={} effect=\"it has lost what it acknowledged, and does"
                            + " not count until it has caught up, and each absent voter is back or removed\"",
                    group,
                    Long.toHexString(request.from()),
                    electorate().awaited().keySet());
        }
    }

    /** Takes note of a new hard state, and logs it if this member's log is complete again after a possible loss. */
    void changed(HardState hardState) {
        if (possiblyTruncated && !hardState.isPossiblyTruncated()) {
            LOG.info("log-complete-again group={} last={}", group, get().last());
        }
        possiblyTruncated = hardState.isPossiblyTruncated();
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

    /** Whether the latest configuration is committed. */
    public boolean isConfigurationCommitted() {
        return get().isConfigurationCommitted();
    }

    /**
     * Whether this member leads, and a follower waits for entries or a snapshot that the background thread must read
     * from disk.
     */
    public boolean awaitsBackground() {
        return get().awaitsCaller();
    }

    /**
     * Stops this member from campaigning until {@link #rejoin}. If it leads, it resigns and asks one of the
     * {@code successors} to take over.
     */
    public void withdraw(List<Long> successors, long nowNanos) {
        RaftCore raft = get();
        List<Long> inOrder = new ArrayList<>(successors);
        Collections.rotate(inOrder, -group); // spreads the groups over them
        raft.advanceTo(nowNanos);
        withdrawn = true;
        raft.refrainFromCampaigns(true);
        raft.resign(inOrder);
    }

    /** Undoes {@link #withdraw}, so that this member may campaign again. */
    public void rejoin() {
        withdrawn = false;
    }

    /** Sets whether this member refrains from campaigning while its log is empty. It still votes. */
    public void awaitInitialMembers(boolean awaits) {
        awaitsInitialMembers = awaits;
    }

    /** Whether this member still waits for the initial members before it campaigns. Thread-safe. */
    boolean awaitsInitialMembers() {
        return awaitsInitialMembers;
    }

    /** Whether this member has never had an entry or a snapshot. */
    public boolean isLogEmpty() {
        return get().last().index() == 0;
    }

    /**
     * Tells the core whether to refrain from campaigning, and is called in each iteration. This member refrains while
     * it is withdrawn, waits for the initial members, or loads a snapshot, during which it could serve nobody.
     */
    void refrainWhileLoading(boolean loading) {
        if (awaitsInitialMembers && !isLogEmpty()) {
            awaitsInitialMembers = false;
        }
        get().refrainFromCampaigns(withdrawn || loading || awaitsInitialMembers);
    }

    /** An entry that all members are known to have acknowledged, or {@link Position#ZERO}. */
    public Position acknowledgedByAll() {
        return get().acknowledgedByAll();
    }

    /** Describes which voters are connected and which are missing, to explain why the group has no leader. */
    Electorate electorate() {
        Configuration configuration = configuration();
        Map<Long, String> urls = Members.of(configuration).peerUrls();
        Map<String, String> awaited = new TreeMap<>();
        Map<String, List<String>> displaced = new TreeMap<>();
        int connected = 0;
        for (long member : configuration.unanimity()) {
            List<String> laterUrls = network.laterUrlsOf(member);
            if (!laterUrls.isEmpty()) {
                displaced.put(Long.toHexString(member), laterUrls);
            }
            if (member == self || network.isConnected(member)) {
                connected += configuration.isVoter(member) ? 1 : 0;
            } else if (!givenUp.contains(member)) {
                awaited.put(Long.toHexString(member), urls.getOrDefault(member, "its peer URL"));
            }
        }
        return new Electorate(configuration.voters().size(), connected, awaited, displaced, ownLoss());
    }

    private Electorate.Loss ownLoss() {
        if (get().hardState().isRecovering()) {
            return Electorate.Loss.OLDER_DISK;
        }
        return possiblyTruncated ? Electorate.Loss.LAST_WRITE : Electorate.Loss.NONE;
    }

    /** Whether a member lacks at most {@code LAG_ENTRIES_MAX} entries of this leader's log. */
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
     * Chooses the next leader among the other connected voters in a list: the first that {@linkplain #keepsUp keeps
     * up}, or else the one with the most of the log. Returns empty if the list has no other connected voter.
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
                .or(() -> candidates.stream().max(Comparator.comparingLong(member -> matchIndex(status, member))))
                .map(OptionalLong::of)
                .orElse(OptionalLong.empty());
    }

    private static long matchIndex(RaftCore.Status status, long member) {
        return status.matchIndexes().getOrDefault(member, 0L);
    }
}
