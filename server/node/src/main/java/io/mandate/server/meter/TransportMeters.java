package io.mandate.server.meter;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Metrics of peer connections. Thread-safe. */
public final class TransportMeters {
    /** The meters of one other member. A connection keeps them, so that no frame needs a look-up. */
    public static final class Peer {
        private final LongAdder sentBytes = new LongAdder();
        private final LongAdder receivedBytes = new LongAdder();
        private final LongAdder failedSends = new LongAdder();
        private final LongAdder disconnections = new LongAdder();
        private final Histogram roundTrips = Histogram.exponential(0.0001, 2, 16);
        private volatile boolean connected;

        private Peer() {}

        public void sent(int bytes) {
            sentBytes.add(bytes);
        }

        public void received(int bytes) {
            receivedBytes.add(bytes);
        }

        public void sendFailed() {
            failedSends.increment();
        }

        public void connected() {
            connected = true;
        }

        public void disconnected() {
            connected = false;
            disconnections.increment();
        }

        public long sentBytes() {
            return sentBytes.sum();
        }

        public long receivedBytes() {
            return receivedBytes.sum();
        }

        /** The messages and calls that were dropped, because the member was not connected or did not keep up. */
        public long failedSends() {
            return failedSends.sum();
        }

        public boolean isConnected() {
            return connected;
        }

        public long disconnections() {
            return disconnections.sum();
        }

        /** The round-trip times of pings, in seconds. */
        public Histogram roundTrips() {
            return roundTrips;
        }
    }

    private final LongAdder damagedFrames = new LongAdder();
    private final LongAdder lateHeartbeats = new LongAdder();
    private final Map<Long, Peer> peers = new ConcurrentHashMap<>();
    private final Peer unknown = new Peer();

    /**
     * Creates the meters.
     *
     * @param others the ids of the other members that are known at the start
     */
    public TransportMeters(Set<Long> others) {
        others.forEach(this::add);
    }

    public Peer add(long member) {
        return peers.computeIfAbsent(member, added -> new Peer());
    }

    public void remove(long member) {
        peers.remove(member);
    }

    public Peer of(long member) {
        return peers.getOrDefault(member, unknown);
    }

    /** The other members, by id. */
    public Map<Long, Peer> peers() {
        return Collections.unmodifiableMap(peers);
    }

    /** The meters for the bytes of nodes that are not known as members, such as before a handshake. */
    public Peer unknown() {
        return unknown;
    }

    public void frameDamaged() {
        damagedFrames.increment();
    }

    /** The frames of other nodes that did not match their checksums. */
    public long damagedFrames() {
        return damagedFrames.sum();
    }

    /**
     * Counts a message that was dropped because its receiver is not connected. It is not counted if the receiver has
     * been removed from the cluster.
     */
    public void sendFailed(long member) {
        Peer peer = peers.get(member);
        if (peer != null) {
            peer.failedSends.increment();
        }
    }

    /** Heartbeats that leaders on this node have sent more than an interval late. */
    public long lateHeartbeats() {
        return lateHeartbeats.sum();
    }

    /** A leader on this node is late with its heartbeats to all other members. */
    public void heartbeatsLate() {
        lateHeartbeats.add(peers.size());
    }
}
