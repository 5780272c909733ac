package io.mandate.keyspace.api;

import java.util.List;

/**
 * Defines the size of a response for the purpose of limits: its keys and values, plus {@link #KEY_VALUE_BYTES} bytes
 * for each key-value. The rest of a response is no larger than its request. All replicas must refuse the same requests,
 * so this definition is part of the format of log entries.
 */
public final class AnswerSize {
    /**
     * The fixed charge for each key-value, which covers its Java objects in a response and its numeric fields on the
     * wire.
     */
    public static final int KEY_VALUE_BYTES = 160;

    private AnswerSize() {}

    public static long of(Outcome outcome) {
        if (outcome instanceof Outcome.Ranged ranged) {
            return of(ranged.keyValues());
        }
        if (outcome instanceof Outcome.Deleted deleted) {
            return of(deleted.previous());
        }
        if (outcome instanceof Outcome.Written written) {
            return written.previous() == null ? 0 : of(written.previous());
        }
        long bytes = 0;
        if (outcome instanceof Outcome.Decided decided) {
            for (Outcome nested : decided.outcomes()) {
                bytes += of(nested);
            }
        }
        return bytes;
    }

    public static long of(Event event) {
        return of(event.keyValue()) + (event.previous() == null ? 0 : of(event.previous()));
    }

    private static long of(List<KeyValue> keyValues) {
        long bytes = 0;
        for (int i = 0; i < keyValues.size(); i++) {
            bytes += of(keyValues.get(i));
        }
        return bytes;
    }

    private static long of(KeyValue keyValue) {
        return (long) KEY_VALUE_BYTES + keyValue.key().size() + keyValue.value().size();
    }

    /** Whether the size of the command's answer is 0 whatever the keyspace contains. */
    public static boolean isAlwaysZero(Command command) {
        return !(command instanceof TxnOperation operation && asksForKeyValues(operation));
    }

    private static boolean asksForKeyValues(TxnOperation operation) {
        if (operation instanceof TxnOperation.Txn txn) {
            return anyAsksForKeyValues(txn.success()) || anyAsksForKeyValues(txn.failure());
        }
        return (operation instanceof TxnOperation.Range range && !range.countOnly())
                || (operation instanceof TxnOperation.Put put && put.previousKeyValue())
                || (operation instanceof TxnOperation.DeleteRange delete && delete.previousKeyValues());
    }

    private static boolean anyAsksForKeyValues(List<TxnOperation> operations) {
        for (int i = 0; i < operations.size(); i++) {
            if (asksForKeyValues(operations.get(i))) {
                return true;
            }
        }
        return false;
    }
}
