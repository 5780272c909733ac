package io.mandate.election.internal.partitions.plan;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Maps keys to partitions: MurmurHash3 (x86, 32 bits, seed 0) of the key's bytes, as an unsigned number, modulo the
 * number of partitions. (A. Appleby, 2011.) It must never change, since users' data are stored by it; libraries for it
 * exist in every common language.
 */
public final class PartitionHash {
    private static final int FIRST = 0xcc9e2d51;
    private static final int SECOND = 0x1b873593;

    private PartitionHash() {}

    /** The partition of a key, by its UTF-8 bytes. */
    public static int partitionOf(String key, int partitions) {
        return partitionOf(key.getBytes(StandardCharsets.UTF_8), partitions);
    }

    /**
     * The partition of a key.
     *
     * @param partitions 1 to {@value Plan#PARTITIONS_MAX}
     * @return from 0 to {@code partitions} - 1
     * @throws IllegalArgumentException if {@code partitions} is out of its bounds
     */
    public static int partitionOf(byte[] key, int partitions) {
        if (partitions < 1 || partitions > Plan.PARTITIONS_MAX) {
            throw new IllegalArgumentException(partitions + " partitions are not between 1 and " + Plan.PARTITIONS_MAX);
        }
        return Integer.remainderUnsigned(murmur(key), partitions);
    }

    static int murmur(byte[] bytes) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        int hash = 0;
        while (buffer.remaining() >= Integer.BYTES) {
            hash = Integer.rotateLeft(hash ^ scrambled(buffer.getInt()), 13) * 5 + 0xe6546b64;
        }
        int tail = 0;
        for (int shift = 0; buffer.hasRemaining(); shift += Byte.SIZE) {
            tail |= (buffer.get() & 0xff) << shift;
        }
        hash ^= scrambled(tail) ^ bytes.length;
        hash = (hash ^ (hash >>> 16)) * 0x85ebca6b;
        hash = (hash ^ (hash >>> 13)) * 0xc2b2ae35;
        return hash ^ (hash >>> 16);
    }

    private static int scrambled(int word) {
        return Integer.rotateLeft(word * FIRST, 15) * SECOND;
    }
}
