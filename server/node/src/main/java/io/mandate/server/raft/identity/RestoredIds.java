package io.mandate.server.raft.identity;

import io.mandate.server.files.Sha256;
import java.time.Instant;
import java.util.function.LongUnaryOperator;

/**
 * Derives the cluster id and the member ids of a cluster that is restored from a backup.
 *
 * <p>Each initial member is restored on its own machine, so the ids can depend only on the backup and the options, and
 * a second restore yields the same ids. Their low 24 bits are therefore a fixed pattern, which tells every node that
 * equal ids do not prove the same cluster. An ordinary id that has the pattern by chance only causes needless checks.
 *
 * <p>A member that is left over from an earlier restore cannot make a majority with new members. But if a majority of
 * that restore still runs, it accepts an initial member that it has never met, as if that member had started late.
 *
 * <p>If there is only one member, its ids also depend on the time, and lack the pattern. With several, the cluster id
 * that clients see also depends on when the restore finished. The ids of leases and of added members are random, so no
 * restore repeats them.
 */
public final class RestoredIds {
    private static final long MARK = 0x5e5704;
    private static final long MARK_BITS = 0xffffff;

    /**
     * A multiplier that spreads a time over all bits, so that ids differ visibly. It is odd, so different times give
     * different products.
     */
    private static final long SPREAD = 0x9e3779b97f4a7c15L;

    private RestoredIds() {}

    /**
     * Returns the function that maps the ids derived from a node's options to the ids after a restore. A single initial
     * member has nobody to agree with, so its ids also depend on the time.
     *
     * @param origin the seed of the new ids, which must be the same on all initial members
     */
    public static LongUnaryOperator renaming(String origin, int initialMembers, Instant now) {
        return initialMembers == 1
                ? id -> Sha256.id(id + " " + origin + " " + now)
                : id -> (Sha256.id(id + " " + origin) & ~MARK_BITS) | MARK;
    }

    /** Whether another restore may have made the same id. */
    public static boolean mayRepeat(long id) {
        return (id & MARK_BITS) == MARK;
    }

    /** The cluster id that clients get: it differs between restores, by the time at which each was finished. */
    public static long forClients(long clusterId, long restoredMicros) {
        return mayRepeat(clusterId) ? clusterId ^ (restoredMicros * SPREAD) : clusterId;
    }
}
