package io.mandate.server.meter;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Counts what a node has repaired by itself since its start. Thread-safe, and no method blocks. */
public final class Repairs {
    /**
     * The kinds of repairs. Their names in lower case are the label {@code kind} of the metrics, and are also stored in
     * the data directory.
     */
    public enum Kind {
        /** The data directory was damaged or its data differed, and the node has joined again under a new id. */
        DAMAGED_DISK,
        /** The data directory was empty, and the node has replaced its former member under a new id. */
        EMPTY_DISK,
        /** The data directory was an older copy, and the node has recovered what it had forgotten. */
        OLDER_DISK,
        /** A snapshot, a segment of the log or a small file was damaged, and is written anew from memory. */
        DAMAGED_FILE,
        /** The start has cut off or restored the last write of the log. */
        TORN_WRITE,
        /** The node was stalled, and has left its groups to the other members. */
        GAVE_WAY
    }

    private final Map<Kind, Long> counts = new ConcurrentHashMap<>();
    private volatile Runnable listener = () -> {};

    public void add(Kind kind) {
        counts.merge(kind, 1L, Long::sum);
        listener.run();
    }

    public long count(Kind kind) {
        return counts.getOrDefault(kind, 0L);
    }

    /** Sets the listener that is told of each further repair. It must not block. */
    public void listen(Runnable added) {
        listener = added;
    }
}
