package io.mandate.election.internal.partitions.plan;

import java.nio.charset.StandardCharsets;
import java.util.function.IntPredicate;

/**
 * Ranks the members for each partition, by weighted rendezvous hashing: a member of twice the weight is first for twice
 * as many partitions. The ranking is the same in every process. The partitions of a member that leaves spread over all
 * others. (Rendezvous hashing: D. Thaler and C. Ravishankar, 1998; with weights, by the logarithm: C. Schindelhauer and
 * G. Schomaker, 2005.)
 *
 * <p>Names are hashed by FNV-1a of 64 bits, and that hash is mixed with the partition's number by the finalizer of
 * MurmurHash3 for 64 bits. All arithmetic is exact or IEEE 754, hence the same on every machine.
 */
final class Rendezvous {
    /** The index that stands for no member. */
    static final int NONE = -1;

    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;
    private static final long GOLDEN = 0x9e3779b97f4a7c15L;

    private static final int TABLE_BITS = 8;
    private static final int TABLE_SIZE = 1 << TABLE_BITS;
    private static final int REST_BITS = Long.SIZE - 1 - TABLE_BITS;
    private static final double REST_UNIT = 1.0 / (1L << REST_BITS);

    /**
     * A table of the base-2 logarithms of the numbers from 1 to 2. Calling StrictMath for millions of pairs of
     * partition and member would take most of the planning time.
     */
    private static final double[] LOGARITHMS = logarithms();

    private final double[] parts;
    private final long[] hashes;

    private Rendezvous(double[] parts, long[] hashes) {
        this.parts = parts;
        this.hashes = hashes;
    }

    /** @param weights the members' weights, in the order of {@code names} */
    static Rendezvous of(String[] names, int[] weights) {
        double[] parts = new double[names.length];
        long[] hashes = new long[names.length];
        for (int i = 0; i < names.length; i++) {
            parts[i] = 1.0 / weights[i];
            hashes[i] = ofName(names[i]);
        }
        return new Rendezvous(parts, hashes);
    }

    /**
     * The highest ranked member for a partition: of the preferred candidates or, if there are none, of all candidates;
     * {@link #NONE} if there are no candidates.
     *
     * @param among indices of members
     * @param isCandidate which of these may be chosen
     */
    int nearest(int partition, int[] among, IntPredicate isCandidate, IntPredicate isPreferred) {
        long ofPartition = ofPartition(partition);
        int nearest = NONE;
        boolean nearestPreferred = false;
        double least = 0;
        for (int member : among) {
            if (!isCandidate.test(member)) {
                continue;
            }
            boolean preferred = isPreferred.test(member);
            double distance = distance(ofPartition, member);
            if (nearest == NONE || (preferred == nearestPreferred ? distance < least : preferred)) {
                nearest = member;
                nearestPreferred = preferred;
                least = distance;
            }
        }
        return nearest;
    }

    /** The hash of a partition, for {@link #distance}. */
    static long ofPartition(int partition) {
        return mixed((partition + 1) * GOLDEN);
    }

    /** Returns the distance between a partition's hash and a member. A smaller distance means a higher rank. */
    double distance(long ofPartition, int member) {
        return minusLogarithm(mixed(hashes[member] ^ ofPartition)) * parts[member];
    }

    /** Returns the 64-bit FNV-1a hash of the name's UTF-8 bytes. */
    static long ofName(String name) {
        long hash = FNV_OFFSET;
        for (byte b : name.getBytes(StandardCharsets.UTF_8)) {
            hash = (hash ^ (b & 0xff)) * FNV_PRIME;
        }
        return hash;
    }

    /** The negative logarithm to base 2 of (bits + 1) / 2^64, bits unsigned; within three millionths. */
    static double minusLogarithm(long bits) {
        int zeros = Long.numberOfLeadingZeros(bits | 1);
        long fraction = ((bits | 1) << zeros) << 1;
        int at = (int) (fraction >>> (Long.SIZE - TABLE_BITS));
        double between = ((fraction << TABLE_BITS) >>> (TABLE_BITS + 1)) * REST_UNIT;
        return zeros + 1 - (LOGARITHMS[at] + (LOGARITHMS[at + 1] - LOGARITHMS[at]) * between);
    }

    private static double[] logarithms() {
        double[] logarithms = new double[TABLE_SIZE + 1];
        for (int i = 0; i <= TABLE_SIZE; i++) {
            logarithms[i] = StrictMath.log(1 + (double) i / TABLE_SIZE) / StrictMath.log(2);
        }
        return logarithms;
    }

    private static long mixed(long bits) {
        long hash = (bits ^ (bits >>> 33)) * 0xff51afd7ed558ccdL;
        hash = (hash ^ (hash >>> 33)) * 0xc4ceb9fe1a85ec53L;
        return hash ^ (hash >>> 33);
    }
}
