package io.mandate.keyspace.state;

import io.mandate.keyspace.api.Compare;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.keyspace.index.Version;

/**
 * Decides whether a read is small, by counting the keys that it would examine and the bytes of their values. Counting
 * stops at the limit, so the decision is cheap even for a huge range.
 */
public final class ReadSize {
    private static final int KEYS_MAX = 256;
    private static final int BYTES_MAX = 64 << 10;

    private final State state;
    private int keys;
    private long bytes;

    public ReadSize(State state) {
        this.state = state;
    }

    /** A range that names a revision is not small: it may have to skip any number of newer versions. */
    public boolean isSmall(TxnOperation operation) {
        return switch (operation) {
            case TxnOperation.Range range -> range.revision() <= 0 && staysSmall(range.keys());
            case TxnOperation.Txn txn ->
                txn.compares().stream().map(Compare::keys).allMatch(this::staysSmall)
                        && txn.success().stream().allMatch(this::isSmall)
                        && txn.failure().stream().allMatch(this::isSmall);
            case TxnOperation.Put _, TxnOperation.DeleteRange _ -> false;
        };
    }

    private boolean staysSmall(KeyRange range) {
        for (Version head : state.index.heads(range)) {
            keys++;
            bytes += head.valueBytes();
            if (keys > KEYS_MAX || bytes > BYTES_MAX) {
                return false;
            }
        }
        return true;
    }
}
