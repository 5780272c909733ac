package io.mandate.verify.simulation.store;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Applied;
import io.mandate.keyspace.api.KeyValue;
import io.mandate.keyspace.api.Outcome;
import io.mandate.server.memory.AnswerLimits;
import io.mandate.server.raft.Replica;
import io.mandate.server.raft.StateMachineListener;
import java.util.List;

/**
 * Judges a replica against the node's memory budget (S7). Its data, with all history that is not removed yet and with a
 * leader's snapshot that it loads, fit into its part of the heap. The events and the answer of one request stay within
 * their bounds. The measures are counts of objects and bytes, so they are the same on every JVM.
 */
final class MemoryChecker implements StateMachineListener {
    /** The events of one request, whatever the heap. */
    private static final long EVENTS_BYTES_MAX = 2 << 20;

    /** The object of a key-value, without its key and value. */
    private static final int KEY_VALUE_BYTES = 56;

    private final Environment environment;
    private final Machine machine;
    private final Replica replica;

    /** An eighth of the heap is left to everything else. */
    private final long dataBytesMax;

    private long heldBytes;

    MemoryChecker(Environment environment, Machine machine, Replica replica) {
        this.environment = environment;
        this.machine = machine;
        this.replica = replica;
        this.dataBytesMax = environment.memory.heapBytes() / environment.settings.groups() / 8 * 7;
    }

    @Override
    public void applied(long term, List<Applied> batch) {
        inspect();
        for (Applied applied : batch) {
            require("Events Fit", "builds events of", Footprint.bytesOf(applied, EVENTS_BYTES_MAX), EVENTS_BYTES_MAX);
        }
    }

    @Override
    public void restored() {
        long loadedBytes = bytesOf(replica.keyspace());
        require("Snapshot Fits", "holds, with a leader's snapshot,", heldBytes + loadedBytes, dataBytesMax);
        heldBytes = loadedBytes;
    }

    /** Looks at the replica after something has happened to it. */
    void inspect() {
        heldBytes = bytesOf(replica.keyspace());
        require("Data Fit", "holds", heldBytes, dataBytesMax);
    }

    private static long bytesOf(Keyspace keyspace) {
        return keyspace.isReleased() ? 0 : keyspace.heapBytes();
    }

    /** The replica has answered a write. */
    void answered(Outcome outcome) {
        AnswerLimits limits = AnswerLimits.of(
                environment.memory, environment.settings.groups(), environment.settings.requestBytesMax());
        require("Answer Fits", "builds an answer of", bytesOf(outcome), limits.writeBytesMax());
    }

    private static long bytesOf(Outcome outcome) {
        if (outcome instanceof Outcome.Decided decided) {
            return decided.outcomes().stream().mapToLong(MemoryChecker::bytesOf).sum();
        }
        List<KeyValue> found = outcome instanceof Outcome.Ranged ranged
                ? ranged.keyValues()
                : outcome instanceof Outcome.Deleted deleted ? deleted.previous() : List.of();
        return found.stream()
                .mapToLong(one ->
                        (long) KEY_VALUE_BYTES + one.key().size() + one.value().size())
                .sum();
    }

    private void require(String invariant, String what, long bytes, long bytesMax) {
        if (bytes > bytesMax) {
            environment.timeline.violated(
                    invariant, machine + " " + what + " " + bytes + " bytes or more, and may use " + bytesMax);
        }
    }
}
