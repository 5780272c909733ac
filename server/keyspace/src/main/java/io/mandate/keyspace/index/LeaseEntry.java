package io.mandate.keyspace.index;

import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Lease;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/**
 * A lease and the keys attached to it. Most leases have at most one key, so a set is created only for the second. The
 * keys may be read while the writer changes them.
 */
public final class LeaseEntry extends LongTable.Entry {
    /** The heap size of this object and of its slots in the table. */
    private static final int BYTES = 48 + 16;

    /** The heap size of an empty skip list, with its counter and its first index nodes. */
    private static final int KEY_SET_BYTES = 176;

    private final long ttlMillis;
    private final long grantIndex;
    private final long endNanos;

    /** The attached keys: null for none, a {@code byte[]} for one key, or a sorted set. */
    private volatile @Nullable Object keys;

    public LeaseEntry(long id, long ttlMillis, long grantIndex) {
        this(id, ttlMillis, grantIndex, Lease.NO_END);
    }

    public LeaseEntry(long id, long ttlMillis, long grantIndex, long endNanos) {
        super(id);
        this.ttlMillis = ttlMillis;
        this.grantIndex = grantIndex;
        this.endNanos = endNanos;
    }

    /**
     * Returns a copy with another expiry time, which shares this entry's keys. This entry does not change, because a
     * snapshot may hold it.
     */
    LeaseEntry withEnd(long newEndNanos) {
        LeaseEntry changed = new LeaseEntry(id(), ttlMillis, grantIndex, newEndNanos);
        changed.keys = keys;
        return changed;
    }

    public long endNanos() {
        return endNanos;
    }

    public long ttlMillis() {
        return ttlMillis;
    }

    public long grantIndex() {
        return grantIndex;
    }

    public Lease toLease() {
        return new Lease(id(), ttlMillis, grantIndex, endNanos);
    }

    /** See {@link LeaseTable#attach}. */
    void attach(byte[] key) {
        Object current = keys;
        if (current == null) {
            keys = key;
        } else if (current instanceof byte[] only) {
            if (!Arrays.equals(only, key)) {
                KeySet set = new KeySet();
                set.add(only);
                set.add(key);
                keys = set;
            }
        } else {
            ((KeySet) current).add(key);
        }
    }

    /** See {@link LeaseTable#detach}. */
    void detach(byte[] key) {
        Object current = keys;
        if (current instanceof byte[] only) {
            if (Arrays.equals(only, key)) {
                keys = null;
            }
        } else if (current instanceof KeySet set) {
            set.remove(key);
            if (set.isEmpty()) {
                keys = null;
            }
        }
    }

    /** A view of the keys, in order. */
    public Collection<Bytes> keys() {
        Object current = keys;
        if (current instanceof KeySet set) {
            return new LiveView<>(set, set::size, Bytes::owning);
        }
        return current instanceof byte[] only ? List.of(Bytes.owning(only)) : List.of();
    }

    public int keyCount() {
        Object current = keys;
        return current instanceof KeySet set ? set.size() : current == null ? 0 : 1;
    }

    /** Frees the keys of a lease that was removed; a snapshot may still hold the lease itself. Writer only. */
    public void dropKeys() {
        keys = null;
    }

    /** Returns the heap size of this lease, without the entries of its key set, which are counted with their keys. */
    long heapBytes() {
        return (long) BYTES + (keys instanceof KeySet ? KEY_SET_BYTES : 0);
    }

    private static final class KeySet extends ConcurrentSkipListSet<byte[]> {
        private static final long serialVersionUID = 1;

        KeySet() {
            super(Arrays::compareUnsigned);
        }
    }
}
