package io.mandate.server.raft.identity;

import io.mandate.server.meter.Quoted;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.MemberRequest;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.ReplicationException.Kind;
import io.mandate.server.raft.codec.MemberResponse;
import io.mandate.server.raft.transport.JoinCall;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets the cluster id and a member id for a node with an empty data directory, by asking the members of the running
 * cluster one after the other. The node takes the place of the member that has its peer URL.
 *
 * <p>If that member runs, the node is refused. If it has never started, the node gets its id. If it had another disk,
 * one membership change removes the old id and assigns a new one, after a read in each group has shown a majority
 * without that member. The node is also refused while that member and earlier replaced members that still vote make up
 * half of the voters or more.
 */
public final class ClusterJoin {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterJoin.class);

    /** How long a node tries to join. It is long enough for an election, and for the other members to restart. */
    private static final long MILLIS_MAX = 60_000;

    private static final long WARNING_MILLIS = 5_000;
    private static final long RESPONSE_MILLIS_MAX = 10_000;
    private static final long PAUSE_MILLIS = 200;

    /**
     * What the node sends: the number of its groups (2 bytes), and the request.
     *
     * @param groups the number of Raft groups, which must be the cluster's
     */
    public record Request(int groups, MemberRequest request) {
        byte[] encode() {
            byte[] encoded = request.encode();
            return ByteBuffer.allocate(Short.BYTES + encoded.length)
                    .putShort((short) groups)
                    .put(encoded)
                    .array();
        }

        /**
         * Reads a request from its bytes.
         *
         * @throws IllegalArgumentException if the bytes are not a valid request to join
         */
        public static Request decode(ByteBuffer in) {
            if (in.remaining() < Short.BYTES) {
                throw new IllegalArgumentException("a request to join is truncated");
            }
            Request request = new Request(in.getShort(), MemberRequest.decode(in));
            if (request.request.kind() != MemberRequest.Kind.JOIN) {
                throw new IllegalArgumentException("a node that has not joined asks for " + request.request.kind());
            }
            return request;
        }
    }

    private ClusterJoin() {}

    /**
     * Creates the request to join with a disk at this node's peer URL. The request has a new member id, which the node
     * gets if the member at that URL had another disk.
     */
    static MemberRequest request(ReplicaOptions options, UUID disk) {
        return MemberRequest.join(options.peerUrl(options.ownAddress()), disk);
    }

    /**
     * Asks the other members in the options to let this node join. Returns the cluster's id and its members, one of
     * which has this node's disk.
     *
     * @throws IdentityException if the cluster refuses the node, or no member answers within a minute
     * @throws UncheckedIOException if the address for the other members is in use, perhaps by the node that has this
     *     place now
     */
    static MemberResponse ask(ReplicaOptions options, MemberRequest join) {
        List<InetSocketAddress> others = options.peers().entrySet().stream()
                .filter(member -> member.getKey() != options.memberId())
                .map(Map.Entry::getValue)
                .toList();
        if (others.isEmpty()) {
            throw new IdentityException("--initial-cluster-state existing needs the members of the cluster in"
                    + " --initial-cluster, and it has only this node");
        }
        return ask(options, join, others, MILLIS_MAX);
    }

    /**
     * As {@link #ask(ReplicaOptions, MemberRequest)}, but asks the members at the given addresses, with the given
     * timeout.
     */
    static MemberResponse ask(
            ReplicaOptions options, MemberRequest join, List<InetSocketAddress> others, long millisMax) {
        EventLoopGroup loops =
                new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("join", true), NioIoHandler.newFactory());
        try (ServerSocket reserved = new ServerSocket()) {
            // Binds the peer port first. If a node still runs there, the join fails before it can replace that node.
            reserved.setReuseAddress(true);
            reserved.bind(new InetSocketAddress(
                    options.listenAddress().getHostString(),
                    options.listenAddress().getPort()));
            LOG.info(
                    "joining peer-url={} members={}",
                    join.peerUrl(),
                    others.stream().map(options::peerUrl).toList());
            byte[] request = new Request(options.settings().groups(), join).encode();
            return ask(loops, others, options, request, millisMax);
        } catch (IOException failed) {
            throw new UncheckedIOException(
                    "cannot listen for peers on " + options.listenAddress() + ": " + failed.getMessage(), failed);
        } finally {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    private static MemberResponse ask(
            EventLoopGroup loops,
            List<InetSocketAddress> others,
            ReplicaOptions options,
            byte[] request,
            long millisMax) {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millisMax);
        long warningNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(WARNING_MILLIS);
        boolean warned = false;
        Map<String, String> answers = new TreeMap<>();
        do {
            // A rejection counts only after all members were asked, because an outdated address may belong to another
            // cluster by now.
            String rejection = "";
            for (InetSocketAddress other : others) {
                long millisLeft = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
                if (millisLeft <= 0) {
                    break;
                }
                try {
                    return MemberResponse.decode(JoinCall.send(loops.next(), other, options.security(), request)
                            .orTimeout(Math.min(RESPONSE_MILLIS_MAX, millisLeft), TimeUnit.MILLISECONDS)
                            .join());
                } catch (ReplicationException refused) {
                    if (refused.kind() == Kind.MEMBER_NOT_FOUND || refused.kind() == Kind.PEER_URL_EXISTS) {
                        rejection = "the cluster rejects this node: " + refused.getMessage();
                    }
                    answers.put(options.peerUrl(other), String.valueOf(refused.getMessage()));
                } catch (CompletionException unreachable) {
                    answers.put(options.peerUrl(other), String.valueOf(unreachable.getCause()));
                }
            }
            if (!rejection.isEmpty()) {
                throw new IdentityException(rejection);
            }
            if (!warned && System.nanoTime() - warningNanos >= 0) {
                warned = true;
                LOG.warn(
                        "join-waits cause={} timeout-ms={} remedy=\"start a majority of the other members, so that they"
                                + " have a leader; if they run, no-leader in their logs says why they have none."
                                + " If the volume of {} is simply not mounted, stop this node and mount"
                                + " it: no data have been written or changed there\"",
                        Quoted.of(answers.toString()),
                        millisMax,
                        options.dataDirectory());
            }
            pause();
        } while (System.nanoTime() - deadlineNanos < 0);
        throw new IdentityException("no member of --initial-cluster has told this node its place within "
                + millisMax / 1_000 + " s: start the others first, a majority of them, so that they have a leader."
                + " The last answers: " + answers);
    }

    private static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IdentityException("interrupted while joining the cluster");
        }
    }
}
