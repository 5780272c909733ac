package io.mandate.keyspace.state;

import io.mandate.keyspace.api.Compare;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.keyspace.index.Version;
import java.util.List;

/**
 * Decides whether a read is small, by counting the keys that it would examine and the bytes of their values. Counting
 * stops at the limit, so the decision is cheap even for a huge range.
 */
public final class ReadSize implements TxnOperation.Handler<Boolean> {
    private static final int KEYS_MAX = 256;
    private static final int BYTES_MAX = 64 << 10;

    private final State state;
    private int keys;
    private long bytes;

    public ReadSize(State state) {
        this.state = state;
    }

    /** Returns false for a range that names a revision: it may have to skip any number of newer versions. */
    @Override
    public Boolean range(TxnOperation.Range range) {
        return range.revision() <= 0 && staysSmall(range.keys());
    }

    @Override
    public Boolean txn(TxnOperation.Txn txn) {
        return txn.compares().stream().map(Compare::keys).allMatch(this::staysSmall)
                && staySmall(txn.success())
                && staySmall(txn.failure());
    }

    private boolean staySmall(List<TxnOperation> operations) {
        return operations.stream().allMatch(operation -> operation.accept(this));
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

    @Override
    public Boolean put(TxnOperation.Put put) {
        return false;
    }

    @Override
    public Boolean deleteRange(TxnOperation.DeleteRange deleteRange) {
        return false;
    }
}
