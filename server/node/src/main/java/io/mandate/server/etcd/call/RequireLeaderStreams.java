package io.mandate.server.etcd.call;

import io.grpc.Context;
import io.grpc.Status;
import io.mandate.server.loop.Stall;
import io.mandate.server.raft.Replica;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Ends the streams that would wait in vain on this member, so that their clients can try another one. Those of clients
 * that require a leader ({@code hasleader}) fail while there is none: another member may have a leader on the other
 * side of a partition. All fail when this member is stalled and the others are not. Thread-safe.
 */
public final class RequireLeaderStreams {
    /**
     * The number of consecutive checks without a leader after which streams fail. As in etcd, it leaves time for two
     * elections.
     */
    static final int CHECKS_WITHOUT_LEADER_MAX = 3;

    /** A stream of any service, or a call that waits without a timeout. */
    public interface Stream {
        /** Ends the stream, unless it has ended. */
        void fail(Status status);
    }

    private final Replica replica;

    /** The open streams, each mapped to whether it requires a leader. */
    private final Map<Stream, Boolean> streams = new ConcurrentHashMap<>();

    private int checksWithoutLeader;

    public RequireLeaderStreams(Replica replica) {
        this.replica = replica;
    }

    /** Adds the stream of the current call until the call ends. */
    public void add(Stream stream) {
        add(stream, RequestMetadata.requiresLeader());
    }

    /** Adds the current call, which waits in a queue: as in etcd, it keeps its place while there is no leader. */
    public void addQueued(Stream call) {
        add(call, false);
    }

    private void add(Stream stream, boolean requiresLeader) {
        streams.put(stream, requiresLeader);
        Context.current().addListener(ended -> streams.remove(stream), Runnable::run);
    }

    /**
     * Fails the streams of a stalled member, and those that require a leader once three calls in a row found none. One
     * thread must call this once per election timeout.
     */
    public void check() {
        replica.stall()
                .filter(Stall::refusesClients)
                .map(EtcdErrors::of)
                .ifPresent(stalled -> streams.keySet().forEach(stream -> stream.fail(stalled)));
        checksWithoutLeader = replica.status().hasLeader() ? 0 : checksWithoutLeader + 1;
        if (checksWithoutLeader >= CHECKS_WITHOUT_LEADER_MAX) {
            streams.forEach((stream, requiresLeader) -> {
                if (requiresLeader) {
                    stream.fail(EtcdErrors.NO_LEADER);
                }
            });
        }
    }
}
