package io.mandate.server.memory;

/**
 * The consumers of a node's memory, each with its share for all groups together. The shares of the heap leave an eighth
 * of it to the collector, the node's own objects and tombstones. docs/internals/memory.md has the reasons.
 */
public enum Share {
    /** Keys and values with their history, leases, and the answers that are kept for retries. */
    DATA("data", true, 32),
    /** Answers while they are built, and the references of those that are sent in pieces. */
    ANSWERS("answers", true, 8),
    /** Streams, and campaigns and locks that wait. */
    STREAMS("streams, campaigns and locks", true, 3),
    WATCHERS("watchers", true, 3),
    CONNECTIONS("connections", true, 3),
    /** The calls that have one answer. */
    CALLS("calls in progress", true, 2),
    /** Renewals in flight, beyond the first few of each stream. */
    RENEWALS("renewals in progress", true, 1),
    /** Requests that are not small, from when they are parsed to their answer. */
    REQUESTS("large requests in progress", true, 2),
    /** Proposals and log entries that are not applied yet, and the latest applied ones with their events. */
    LOG("log entries", true, 2),
    /** Requests that have begun to arrive. */
    UNFINISHED("unfinished requests", false, 16),
    /** Requests that wait for {@link #REQUESTS}. */
    WAITING("large requests that wait", false, 8),
    /** Answers and events that their clients have not read yet. */
    UNSENT("answers that clients have not read", false, 16),
    /** Messages that other members have not read yet. */
    PEERS("messages to other members", false, 8);

    /** Shares are given in 64ths of the heap, or of the direct memory. */
    static final int PARTS = 64;

    final String consumers;
    final boolean onHeap;
    final int parts;

    Share(String consumers, boolean onHeap, int parts) {
        this.consumers = consumers;
        this.onHeap = onHeap;
        this.parts = parts;
    }
}
