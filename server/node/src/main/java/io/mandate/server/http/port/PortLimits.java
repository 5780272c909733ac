package io.mandate.server.http.port;

import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.memory.Share;
import java.time.Duration;

/**
 * The limits of client connections.
 *
 * @param connectionsMax open connections; one more is closed as soon as it is accepted
 * @param streamsPerConnectionMax concurrent gRPC calls on one connection; the client is notified of it, and queues
 *     further calls
 * @param headerBytesMax the headers of one request, in either protocol
 * @param bodyBytesMax the body of one HTTP/1.1 request
 * @param handshakeTimeout how long a new connection may take to send enough bytes to detect its protocol
 * @param idleTimeout how long an HTTP/1.1 connection may take to send its next request, whole, before it is closed
 * @param pingIntervalMin how often an HTTP/2 client may ping, with or without calls, and keep its connection
 */
record PortLimits(
        int connectionsMax,
        int streamsPerConnectionMax,
        int headerBytesMax,
        int bodyBytesMax,
        Duration handshakeTimeout,
        Duration idleTimeout,
        Duration pingIntervalMin) {

    /**
     * The defaults: 10,000 connections; 10,000 streams on each, since a process may have as many campaigns, locks or
     * watches on its one connection; headers of 16 KiB, enough for a signed token; bodies as large as etcd's default
     * gRPC message; 10 seconds for the handshake, enough to retransmit a lost first packet; 2 minutes idle, longer than
     * the intervals of pollers and browsers.
     */
    static final PortLimits DEFAULT =
            new PortLimits(10_000, 10_000, 16 << 10, 2 << 20, Duration.ofSeconds(10), Duration.ofMinutes(2));

    /** The heap of an idle connection without TLS. */
    private static final int CONNECTION_BYTES = 5_000;

    PortLimits {
        if (connectionsMax < 1 || streamsPerConnectionMax < 1 || headerBytesMax < 1 || bodyBytesMax < 1) {
            throw new IllegalArgumentException("connectionsMax " + connectionsMax + ", streamsPerConnectionMax "
                    + streamsPerConnectionMax + ", headerBytesMax " + headerBytesMax + " and bodyBytesMax "
                    + bodyBytesMax + " must be 1 or more");
        }
        if (handshakeTimeout.toMillis() < 1 || idleTimeout.toMillis() < 1) {
            throw new IllegalArgumentException("handshakeTimeout " + handshakeTimeout + " and idleTimeout "
                    + idleTimeout + " must be 1 ms or more");
        }
    }

    /** Creates limits that allow one ping in 5 seconds, as etcd does. */
    PortLimits(
            int connectionsMax,
            int streamsPerConnectionMax,
            int headerBytesMax,
            int bodyBytesMax,
            Duration handshakeTimeout,
            Duration idleTimeout) {
        this(
                connectionsMax,
                streamsPerConnectionMax,
                headerBytesMax,
                bodyBytesMax,
                handshakeTimeout,
                idleTimeout,
                Duration.ofSeconds(5));
    }

    /** Returns a copy whose limit for bodies fits a message of this size in JSON, where base64 takes a third more. */
    PortLimits forMessages(int messageBytesMax) {
        return new PortLimits(
                connectionsMax,
                streamsPerConnectionMax,
                headerBytesMax,
                messageBytesMax + messageBytesMax / 2,
                handshakeTimeout,
                idleTimeout,
                pingIntervalMin);
    }

    /** Returns a copy that allows no more connections than the memory budget holds. */
    PortLimits within(MemoryBudget budget) {
        return new PortLimits(
                budget.count(Share.CONNECTIONS, CONNECTION_BYTES, connectionsMax),
                streamsPerConnectionMax,
                headerBytesMax,
                bodyBytesMax,
                handshakeTimeout,
                idleTimeout,
                pingIntervalMin);
    }

    /** The limit for partly received requests on all connections together: 64 of the largest, if the budget allows. */
    long unfinishedBytesMax(MemoryBudget budget) {
        return Math.min(64L * bodyBytesMax, budget.bytes(Share.UNFINISHED));
    }
}
