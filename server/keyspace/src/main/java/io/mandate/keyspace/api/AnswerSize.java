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
        return switch (outcome) {
            case Outcome.Ranged ranged -> of(ranged.keyValues());
            case Outcome.Deleted deleted -> of(deleted.previous());
            case Outcome.Written written -> written.previous() == null ? 0 : of(written.previous());
            case Outcome.Decided decided -> ofNested(decided);
            case Outcome.Refused _, Outcome.Done _, Outcome.Granted _, Outcome.LoggedIn _ -> 0;
        };
    }

    private static long ofNested(Outcome.Decided decided) {
        long bytes = 0;
        for (Outcome nested : decided.outcomes()) {
            bytes += of(nested);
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
        return switch (operation) {
            case TxnOperation.Range range -> !range.countOnly();
            case TxnOperation.Put put -> put.previousKeyValue();
            case TxnOperation.DeleteRange delete -> delete.previousKeyValues();
            case TxnOperation.Txn txn -> txn.contains(AnswerSize::asksForKeyValues);
        };
    }
}
