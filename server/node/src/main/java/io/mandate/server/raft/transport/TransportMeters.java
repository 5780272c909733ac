package io.mandate.server.raft.transport;

import io.mandate.server.meter.Histogram;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Metrics of peer connections. Thread-safe. */
public final class TransportMeters {
    final LongAdder sentBytes = new LongAdder();
    final LongAdder receivedBytes = new LongAdder();
    final LongAdder failedSends = new LongAdder();
    final LongAdder damagedFrames = new LongAdder();
    final LongAdder failedHeartbeats = new LongAdder();
    private final Map<Long, Histogram> roundTrips = new ConcurrentHashMap<>();

    /** @param others the members that are known first */
    public TransportMeters(Set<Long> others) {
        others.forEach(this::add);
    }

    void add(long member) {
        roundTrips.computeIfAbsent(member, added -> Histogram.exponential(0.0001, 2, 16));
    }

    void remove(long member) {
        roundTrips.remove(member);
    }

    public long sentBytes() {
        return sentBytes.sum();
    }

    public long receivedBytes() {
        return receivedBytes.sum();
    }

    /** The frames of other nodes that did not match their checksums. */
    public long damagedFrames() {
        return damagedFrames.sum();
    }

    public long failedSends() {
        return failedSends.sum();
    }

    /**
     * Heartbeats that a leader on this node could not send: the member was not connected, or the outbound buffer was
     * full.
     */
    public long failedHeartbeats() {
        return failedHeartbeats.sum();
    }

    /** A leader on this node could not send a heartbeat. */
    public void heartbeatFailed() {
        failedHeartbeats.increment();
    }

    /** The round-trip times of heartbeats to the other members, in seconds, by member id. */
    public Map<Long, Histogram> roundTrips() {
        return Collections.unmodifiableMap(roundTrips);
    }
}
