package io.mandate.keyspace;

import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;

/** Fills two thirds of a heap with values just above half of a region of G1, and then just above a whole one. */
final class LargeValues {
    static final int HEAP_MEGABYTES = 48;

    private LargeValues() {}

    public static void main(String[] arguments) {
        fill((512 << 10) + 1);
        fill((1 << 20) + 1);
    }

    private static void fill(int valueBytes) {
        Keyspace keyspace = new Keyspace(KeyspaceLimits.DEFAULT);
        for (int index = 1; keyspace.heapBytes() < (HEAP_MEGABYTES << 20) / 3 * 2; index++) {
            keyspace.apply(
                    index,
                    1,
                    Request.of(TxnOperation.Put.of(Bytes.utf8("k" + index), Bytes.owning(new byte[valueBytes]))));
        }
    }
}
