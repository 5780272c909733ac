package io.mandate.guard.kafka;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Computes the partition that Kafka's producer assigns to a key: Austin Appleby's MurmurHash2, with Kafka's seed. The
 * client has no public API for this hash, and cannot change it without breaking the order of keys in existing topics.
 */
final class KeyHash {
    private static final int SEED = 0x9747b28c;
    private static final int MULTIPLIER = 0x5bd1e995;

    private KeyHash() {}

    static int partition(byte[] key, int partitions) {
        ByteBuffer rest = ByteBuffer.wrap(key).order(ByteOrder.LITTLE_ENDIAN);
        int hash = SEED ^ key.length;
        while (rest.remaining() >= Integer.BYTES) {
            int word = rest.getInt() * MULTIPLIER;
            hash = (hash * MULTIPLIER) ^ ((word ^ (word >>> 24)) * MULTIPLIER);
        }
        if (rest.hasRemaining()) {
            for (int shift = 0; rest.hasRemaining(); shift += Byte.SIZE) {
                hash ^= Byte.toUnsignedInt(rest.get()) << shift;
            }
            hash *= MULTIPLIER;
        }
        hash = (hash ^ (hash >>> 13)) * MULTIPLIER;
        return ((hash ^ (hash >>> 15)) & Integer.MAX_VALUE) % partitions;
    }
}
