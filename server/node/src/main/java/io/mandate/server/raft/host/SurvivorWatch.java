package io.mandate.server.raft.host;

import io.mandate.server.meter.Quoted;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.group.RaftGroup;
import io.mandate.server.raft.identity.Identity;
import io.mandate.server.raft.identity.KnownDisks;
import io.mandate.server.raft.identity.RefusedDisk;
import io.mandate.server.raft.transport.PeerListener;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops this node if it turns out to have bootstrapped a cluster that already existed. That happens when a majority
 * loses its disks and starts again as new. It shows only when a survivor, a member that kept its data, returns and
 * refuses this node's connection because it knew the member with another disk. Thread-safe.
 *
 * <p>A stray node, such as one with the disk of an earlier cluster, must not stop a healthy member. So a refusal counts
 * only if all of this holds:
 *
 * <ul>
 *   <li>It answers a connection that this member has made itself, to the address of an initial member.
 *   <li>That initial member has never accepted this disk.
 *   <li>That initial member is still a member, and has never registered itself in this store, as a member does when it
 *       serves.
 * </ul>
 */
final class SurvivorWatch implements PeerListener {
    private static final Logger LOG = LoggerFactory.getLogger(SurvivorWatch.class);

    private final Identity identity;
    private final RaftDriver driver;
    private final Executor background;
    private final CompletableFuture<Void> restored = new CompletableFuture<>();

    SurvivorWatch(Identity identity, RaftDriver driver, Executor background) {
        this.identity = identity;
        this.driver = driver;
        this.background = background;
    }

    /** Is called when the groups have been loaded. Refusals are evaluated from now on, including earlier ones. */
    void start() {
        restored.complete(null);
    }

    /**
     * Records that a member has accepted this disk. The fsync runs in the background, because a group that learns of a
     * connection late may start a needless election.
     */
    @Override
    public void connected(long member) {
        try {
            background.execute(() -> rememberAcceptance(member));
        } catch (RejectedExecutionException stopping) {
            // The node is stopping. The acceptance is recorded at the next connection instead.
        }
    }

    private void rememberAcceptance(long member) {
        try {
            identity.disks().acceptedBy(member);
        } catch (UncheckedIOException failed) {
            LOG.warn("members-not-stored cause={}", Quoted.of(failed.getMessage()));
        }
    }

    @Override
    public void refused(long member, String reason) {
        if (reason.startsWith(KnownDisks.hadAnotherDisk(identity.options().memberId()))
                && isInitialMemberThatNeverAccepted(member)) {
            restored.thenRun(() -> driver.execute(() -> {
                if (isAwaitedInVain(member)) {
                    throw RefusedDisk.mark(identity.options(), member);
                }
            }));
        }
    }

    /**
     * Whether a member is an initial member that has never accepted this node's disk. Only such a member can have known
     * an earlier disk. If the member has accepted this disk, a refusal from its address comes from a stray node. A
     * member that joined later is younger than this disk.
     */
    private boolean isInitialMemberThatNeverAccepted(long member) {
        return identity.isBootstrapped()
                && identity.options().others().containsKey(member)
                && !identity.disks().wasAcceptedBy(member);
    }

    /**
     * Whether {@code member} is still a member and has never served in this store, not even while this node was down.
     */
    private boolean isAwaitedInVain(long member) {
        RaftGroup groupZero = driver.group(0);
        return Members.of(groupZero.core().configuration()).contains(member)
                && groupZero.replica().keyspace().members().stream().noneMatch(served -> served.id() == member);
    }
}
