package io.mandate.keyspace.snapshot;

import io.mandate.keyspace.codec.Sink;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.IntPredicate;

/**
 * Computes a 64-bit hash of a keyspace from its snapshot records, to compare replicas. Members, alarms, keys and
 * changes are hashed in their order. Leases, sessions and answers have no order, so the sum of their hashes is used. It
 * detects accidental differences, not attacks.
 */
public final class ContentHash implements RecordSink {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long PRIME = 0x9e3779b97f4a7c15L;

    private final RecordBuffer record = new RecordBuffer();
    private final IntPredicate types;
    private boolean included;
    private boolean ordered;
    private long chain;
    private long sum;

    /** Hashes all records. */
    public ContentHash() {
        this(type -> true);
    }

    ContentHash(IntPredicate types) {
        this.types = types;
    }

    @Override
    public Sink start(int type) {
        included = types.test(type);

        record.octet(type);
        ordered = type != SnapshotFormat.LEASE && type != SnapshotFormat.SESSION && type != SnapshotFormat.ANSWER;
        return record;
    }

    @Override
    public void end() {
        long hash = hashAndDrop();
        if (!included) {
            return;
        }
        if (ordered) {
            chain = mix(chain * PRIME + hash);
        } else {
            sum += hash;
        }
    }

    public long value() {
        return mix(chain ^ mix(sum + PRIME));
    }

    private long hashAndDrop() {
        long hash = record.size() * PRIME;
        do {
            ByteBuffer bytes = record.front.written();
            int whole = bytes.remaining() - bytes.remaining() % Long.BYTES;
            int first = bytes.arrayOffset() + bytes.position();
            for (int offset = 0; offset < whole; offset += Long.BYTES) {
                hash = mix(hash ^ (long) LONGS.get(bytes.array(), first + offset));
            }
            record.front.drop(whole);
        } while (record.advance());
        long rest = 0;
        for (ByteBuffer bytes = record.front.written(); bytes.hasRemaining(); ) {
            rest = rest << 8 | (bytes.get() & 0xff);
        }
        record.front.clear();
        return mix(hash ^ rest);
    }

    private static long mix(long value) {
        long z = (value ^ (value >>> 32)) * PRIME;
        return z ^ (z >>> 29);
    }
}
