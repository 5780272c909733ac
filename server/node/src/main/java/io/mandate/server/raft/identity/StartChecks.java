package io.mandate.server.raft.identity;

import io.mandate.server.files.DamagedFileException;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.transport.PeerTransport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks, while a node starts, that its flags, its data directory and the other members agree on who the node is. They
 * disagree if the directory was emptied, copied or replaced, or belongs to another node or cluster.
 *
 * <p>The checks need different things, so the starting thread calls them in this order:
 *
 * <ol>
 *   <li>{@link #connectAndRequireAccepted}, before the log is opened or created;
 *   <li>{@link #requireOwnDirectory}, when the groups are loaded, and before they receive messages;
 *   <li>{@link #requireOneStore}, at the end of the start.
 * </ol>
 */
public final class StartChecks {
    private static final Logger LOG = LoggerFactory.getLogger(StartChecks.class);

    private final ReplicaOptions flags;
    private final ReplicaOptions options;
    private final Identity identity;
    private final PeerTransport transport;
    private final boolean bootstraps;
    private final JoinHandshake handshake;
    private final CopiedDisk copy;
    private boolean listens;
    private boolean connects;

    /**
     * Prepares the checks on a transport that has not connected yet.
     *
     * @param flags the options as the operator has given them, which may name other members than the directory has
     */
    public StartChecks(ReplicaOptions flags, Identity identity, PeerTransport transport) {
        this.flags = flags;
        this.options = identity.options();
        this.identity = identity;
        this.transport = transport;
        this.bootstraps = identity.isFresh() && identity.isBootstrapped();
        this.handshake = new JoinHandshake(transport, options.others().keySet());
        this.copy = new CopiedDisk(options, flags.peerUrl(flags.ownAddress()));
    }

    /**
     * Opens the peer port and connects to the other members, unless only the log can tell whether the flags name any of
     * them. A node that bootstraps a cluster, or was renamed, waits for their responses.
     *
     * @throws IdentityException if a member rejects the new directory, or belongs to another cluster than the renamed
     *     node
     */
    public void connectAndRequireAccepted() {
        transport.addListener(copy);
        if (identity.isFresh() || InitialClusterCheck.namesAnother(flags, identity, Members.initial(options))) {
            listen();
            connect();
        }
        if (bootstraps) {
            handshake.requireAccepted(options);
        }
        handshake.requireOneCluster(flags, identity);
    }

    /**
     * Checks that the directory belongs to the member which the flags describe, and has not been replaced.
     *
     * @param stored the latest members in the node's log and snapshots
     * @throws IdentityException if the flags describe another member or cluster
     * @throws DamagedFileException if another disk has taken this node's place
     */
    public void requireOwnDirectory(Members stored) {
        InitialClusterCheck.requireOwnDirectory(flags, identity, stored);
        if (InitialClusterCheck.mayBeCopy(flags, identity, stored)) {
            announceListedUrl(stored);
            // The members may still dial this address, until the hello has told them the other one.
            connect();
            handshake.awaitResponses(stored);
        }
        listen();
        connect();
        handshake.requireNotReplaced(options, stored);
    }

    private void connect() {
        if (!connects) {
            connects = true;
            transport.connect();
        }
    }

    private void listen() {
        if (!listens) {
            listens = true;
            try {
                transport.listen(options.listenAddress());
            } catch (IOException failed) {
                throw new UncheckedIOException(failed.getMessage(), failed);
            }
        }
    }

    /**
     * Has the members seek this node where they list it, and so leaves it to the network whether it is the member. Its
     * URL cannot tell, because a member may be reached by a name, or through address translation. A copy then gets no
     * message, and so never serves.
     */
    private void announceListedUrl(Members stored) {
        String listed = Objects.requireNonNull(stored.peerUrls().get(options.memberId()));
        transport.announce(listed);
        LOG.warn(
                "node-may-be-copy own={} listed={} effect=\"it serves only if the members reach it at the listed URL\""
                        + " remedy=\"to use a copy as a separate store, start it with --force-new-cluster; to move"
                        + " the member here, run 'mandate member update'\"",
                flags.peerUrl(flags.ownAddress()),
                listed);
    }

    /** Completes with the reason if a member refuses this node as a copy of a running one, also after the start. */
    public CompletableFuture<String> refusalAsCopy() {
        return copy.found();
    }

    /**
     * Compares {@code --initial-cluster} with the stored members.
     *
     * @throws IdentityException if the node would serve a separate store beside the other nodes that the flag names
     */
    public void requireOneStore(Members stored) {
        InitialClusterCheck.requireOneStore(flags, identity, stored);
    }

    /**
     * Checks that {@code --give-up-members} does not name this node.
     *
     * @throws IdentityException if it does
     */
    public static void requireNotGivenUp(ReplicaOptions node, Set<Long> givenUp) {
        if (givenUp.contains(node.memberId())) {
            throw new IdentityException("--give-up-members names " + Long.toHexString(node.memberId())
                    + ", whose data directory is " + node.dataDirectory() + ". Remove the flag from this"
                    + " node: if the others have given it up, they then say how it joins again");
        }
    }

    /** Logs a warning for each id in {@code --give-up-members} that is still a member, or is unknown. */
    public static void warnOfGivenUp(Set<Long> givenUp, Members stored) {
        givenUp.forEach(member -> warnOf(member, stored));
    }

    private static void warnOf(long member, Members stored) {
        String id = Long.toHexString(member);
        if (stored.contains(member)) {
            LOG.warn(
                    "member-given-up member={} effect=\"it is refused, writes that only it has are lost, and revisions"
                            + " leap so that no fencing token repeats\"",
                    id);
        } else if (!stored.list().isEmpty() && !stored.removed().contains(member)) {
            LOG.warn("given-up-member-unknown member={} members={} remedy=\"check --give-up-members\"", id, stored);
        }
    }
}
