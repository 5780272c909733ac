package io.mandate.keyspace.snapshot;

import io.mandate.keyspace.codec.Sink;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.IntPredicate;

/**
 * A 64-bit hash of records. Members, alarms, keys and changes are hashed in their order. Leases, sessions and answers
 * have no order, so the sum of their hashes is used. It detects accidental differences, not attacks.
 */
public final class ContentHash implements RecordSink {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long PRIME = 0x9e3779b97f4a7c15L;

    private final Sink.Growing record = new Sink.Growing();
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
        record.clear();
        record.octet(type);
        ordered = type != SnapshotFormat.LEASE && type != SnapshotFormat.SESSION && type != SnapshotFormat.ANSWER;
        return record;
    }

    @Override
    public void end() {
        if (!included) {
            return;
        }
        long hash = hash(record.written());
        if (ordered) {
            chain = mix(chain * PRIME + hash);
        } else {
            sum += hash;
        }
    }

    public long value() {
        return mix(chain ^ mix(sum + PRIME));
    }

    private static long hash(ByteBuffer bytes) {
        byte[] array = bytes.array();
        int position = bytes.arrayOffset() + bytes.position();
        int end = position + bytes.remaining();
        long hash = bytes.remaining() * PRIME;
        for (; position + Long.BYTES <= end; position += Long.BYTES) {
            hash = mix(hash ^ (long) LONGS.get(array, position));
        }
        long rest = 0;
        for (; position < end; position++) {
            rest = rest << 8 | (array[position] & 0xff);
        }
        return mix(hash ^ rest);
    }

    private static long mix(long value) {
        long z = (value ^ (value >>> 32)) * PRIME;
        return z ^ (z >>> 29);
    }
}
