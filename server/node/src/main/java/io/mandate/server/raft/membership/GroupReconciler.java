package io.mandate.server.raft.membership;

import static io.mandate.server.raft.ReplicaStatus.NO_LEADER;

import io.mandate.raft.Configuration;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.codec.PeerMessages;
import io.mandate.server.raft.group.RaftGroup;
import io.mandate.server.raft.loop.LoopTasks;
import io.mandate.server.raft.transport.PeerNetwork;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the Raft configuration of every group in line with the target {@link Members} that group 0 has committed. The
 * leader of group 0 sends the target to the other groups' leaders, and each leader proposes the
 * {@link ReconfigurationSteps} one by one. Runs on the node's loop, except for {@link #handleCalls}, which is called
 * before the start.
 */
public final class GroupReconciler {
    private static final Logger LOG = LoggerFactory.getLogger(GroupReconciler.class);

    private final long self;
    private final PeerNetwork network;
    private final LoopTasks loop;
    private final Retries retries;
    private final List<RaftGroup> groups;
    private final RaftGroup groupZero;
    private final PeerDirectory directory;

    /** The groups whose leaders are being told the members. */
    private final Set<Integer> informing = new HashSet<>();

    private boolean scheduled;

    public GroupReconciler(
            ReplicaOptions options,
            PeerNetwork network,
            LoopTasks loop,
            List<RaftGroup> groups,
            PeerDirectory directory) {
        this.self = options.memberId();
        this.network = network;
        this.loop = loop;
        this.retries = new Retries(loop, options.settings());
        this.groups = groups;
        this.groupZero = groups.get(0);
        this.directory = directory;
    }

    /** Registers the handlers by which the leader of group 0 sends the target members to this node's groups. */
    public void handleCalls() {
        for (RaftGroup group : groups) {
            network.handle(
                    group.number(),
                    PeerMessages.FOLLOW_MEMBERS,
                    request -> follow(group, Members.read(ByteBuffer.wrap(request)))
                            .thenApply(followed -> new byte[0]));
        }
    }

    /**
     * Takes the next steps towards the target members in all groups. Must be called regularly, once the groups are
     * restored.
     */
    public void tick() {
        directory.refresh();
        boolean active = false;
        for (RaftGroup group : groups) {
            if (groupZero.replica().leads() || leadsWithoutDecider(group)) {
                active |= inform(group, groupZero.replica().members());
            }
            if (group.replica().leads()) {
                active |= step(group);
            }
        }
        if (active && !scheduled) {
            scheduled = true;
            retries.later(() -> {
                scheduled = false;
                tick();
            });
        }
    }

    /**
     * Whether this node leads a group of which the leader of group 0 is not yet a member. That leader cannot know where
     * to send the target members, so this node takes them from its own replica of group 0.
     */
    private boolean leadsWithoutDecider(RaftGroup group) {
        long decider = groupZero.replica().status().leaderId();
        return group.replica().leads()
                && decider != NO_LEADER
                && !group.core().configuration().isMember(decider);
    }

    /**
     * Sends the target members to a group's leader if the group has an older version of them. Returns whether it has.
     */
    private boolean inform(RaftGroup group, Members decided) {
        if (Members.of(group.core().configuration()).version() >= decided.version()) {
            return false;
        }
        long leader = group.replica().status().leaderId();
        if (leader != NO_LEADER && informing.add(group.number())) {
            byte[] members = new byte[decided.bytes()];
            decided.write(ByteBuffer.wrap(members));
            CompletableFuture<?> informed = leader == self
                    ? follow(group, decided)
                    : group.leaderCalls().call(leader, PeerMessages.FOLLOW_MEMBERS, members);
            informed.whenComplete((followed, failure) -> loop.execute(() -> informing.remove(group.number())));
        }
        return true;
    }

    /** Proposes the target members in a group that this node leads, if they are newer than the group's. */
    private CompletableFuture<Configuration> follow(RaftGroup group, Members decided) {
        return change(
                group, present -> decided.version() > Members.of(present).version() ? present.with(decided) : present);
    }

    /** Takes the next step of a group that this node leads; returns whether there will soon be another one. */
    private boolean step(RaftGroup group) {
        Configuration present = group.core().configuration();
        Members members = Members.of(present);
        if (ReconfigurationSteps.isDone(present, members)) {
            return false;
        }
        boolean changes = !next(group, present).equals(present);
        if (changes && group.configurations().isEmpty()) {
            change(group, latest -> next(group, latest));
        }
        return changes || present.learners().stream().anyMatch(network::isConnected);
    }

    private Configuration next(RaftGroup group, Configuration present) {
        return ReconfigurationSteps.next(present, Members.of(present), self, group.core()::isInSync);
    }

    private CompletableFuture<Configuration> change(RaftGroup group, UnaryOperator<Configuration> change) {
        return group.configurations().add(change, retries.deadlineNanos()).whenComplete((changed, failure) -> {
            if (failure == null) {
                LOG.info("group-members group={} {}", group.number(), changed);
                loop.execute(this::tick);
            }
        });
    }
}
