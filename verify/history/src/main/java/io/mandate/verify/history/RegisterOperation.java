package io.mandate.verify.history;

import io.mandate.verify.history.ClientOperation.Outcome;
import io.mandate.verify.history.ClientOperation.Read;
import io.mandate.verify.history.ClientOperation.Write;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * An operation on one key, in the terms of the register that general checkers know: values and times, but no revisions.
 *
 * @param expected the value that a compare-and-swap needs
 * @param value what a write or a compare-and-swap writes
 * @param seen the value that a read or a refused compare-and-swap found
 */
record RegisterOperation(
        Kind kind, long expected, long value, Outcome outcome, long seen, long callNanos, long returnNanos) {
    /** The value of a key that does not exist. */
    static final long ABSENT = 0;

    /** Stands for a revision at which no client has seen the key. No write has this value. */
    private static final long NEVER_SEEN = -1;

    enum Kind {
        READ,
        WRITE,
        CAS
    }

    /** The operations of each key, in the order of their calls. */
    static SortedMap<Integer, List<RegisterOperation>> byKey(List<ClientOperation> operations) {
        SortedMap<Integer, List<ClientOperation>> ofKeys = new TreeMap<>();
        operations.stream()
                .sorted(Comparator.comparingLong(ClientOperation::callNanos))
                .forEach(operation -> ofKeys.computeIfAbsent(operation.key(), key -> new ArrayList<>())
                        .add(operation));
        SortedMap<Integer, List<RegisterOperation>> registers = new TreeMap<>();
        ofKeys.forEach((key, ofKey) -> {
            Map<Long, Long> values = valuesByRevision(ofKey);
            registers.put(
                    key, ofKey.stream().map(operation -> of(operation, values)).toList());
        });
        return registers;
    }

    /** A client compares with a revision that came with a value. It is only a name for that value here. */
    private static Map<Long, Long> valuesByRevision(List<ClientOperation> operations) {
        Map<Long, Long> values = new HashMap<>(Map.of(0L, ABSENT));
        for (ClientOperation operation : operations) {
            if (operation instanceof Write write && write.outcome() == Outcome.APPLIED) {
                values.putIfAbsent(write.revision(), write.value());
            } else {
                KeyVersion seen = operation instanceof Write write ? write.seen() : ((Read) operation).seen();
                values.putIfAbsent(seen.modRevision(), seen.value());
            }
        }
        return values;
    }

    private static RegisterOperation of(ClientOperation operation, Map<Long, Long> values) {
        long call = operation.callNanos();
        long returned = operation.returnNanos();
        if (operation instanceof Read read) {
            return new RegisterOperation(
                    Kind.READ, ABSENT, ABSENT, Outcome.APPLIED, read.seen().value(), call, returned);
        }
        Write write = (Write) operation;
        boolean compares = write.expectedModRevision() != Write.UNCONDITIONAL;
        return new RegisterOperation(
                compares ? Kind.CAS : Kind.WRITE,
                compares ? values.getOrDefault(write.expectedModRevision(), NEVER_SEEN) : ABSENT,
                write.value(),
                write.outcome(),
                write.seen().value(),
                call,
                returned);
    }

    /** Whether its answer has the value that it found. */
    boolean sees() {
        return kind == Kind.READ || outcome == Outcome.REFUSED;
    }

    /** The value of the register just after this operation, if it took effect. */
    long valueAfter() {
        return sees() ? seen : value;
    }

    RegisterOperation asRead() {
        return new RegisterOperation(Kind.READ, ABSENT, ABSENT, Outcome.APPLIED, seen, callNanos, returnNanos);
    }

    RegisterOperation appliedUntil(long nanos) {
        return new RegisterOperation(kind, expected, value, Outcome.APPLIED, seen, callNanos, nanos);
    }
}
