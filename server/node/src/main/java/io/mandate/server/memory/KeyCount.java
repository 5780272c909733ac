package io.mandate.server.memory;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.KeyValue;
import java.util.function.Consumer;

/**
 * Computes the {@link DataSize} of one group from a stream of its key versions. It keeps none of them, so it can
 * measure data that would not fit into the heap. Not thread-safe.
 */
public final class KeyCount implements Consumer<KeyValue> {
    private long bytes;
    private long keyPaddingBytes;
    private long largestBytes;

    @Override
    public void accept(KeyValue version) {
        int keyBytes = version.key().size();
        long contentBytes = (long) keyBytes + version.value().size();
        bytes += Keyspace.VERSION_OVERHEAD_BYTES + contentBytes;
        keyPaddingBytes += keyBytes > Bytes.PIECE_BYTES ? keyBytes : 0;
        largestBytes = Math.max(largestBytes, contentBytes);
    }

    /** The size of these versions together with the rest of their keyspace. */
    public DataSize with(Keyspace withoutKeys) {
        long besideBytes = withoutKeys.heapBytes() + (long) DataSize.LEASE_CLOCK_BYTES * withoutKeys.leaseCount();
        return new DataSize(bytes, bytes + keyPaddingBytes + besideBytes, largestBytes);
    }
}
