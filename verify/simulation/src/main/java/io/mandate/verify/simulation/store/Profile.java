package io.mandate.verify.simulation.store;

import java.util.List;

/**
 * The family of faults that a seed adds to crashes, pauses and a bad network. All families in one seed would keep the
 * store from working, and a store that does nothing violates nothing.
 */
public enum Profile {
    /** Members are added and removed. */
    CRASHES,
    /** The disks of a minority flip bits, lose tails and files, go back to an older image, and are lost. */
    DAMAGE,
    /** The disks of a minority fail, are slow and hang, for longer than the request timeout. */
    STALLS,
    /** A group is filled to its quota, and gets large values, transactions and deletes. */
    MEMORY,
    /** The store is lost several times, and made anew from a backup or from one survivor. */
    DISASTERS,
    /** Any number of volumes go back to older images, machines stay down, and nodes start without their volumes. */
    MISHAPS,
    /** A snapshot takes longer than an election, and a bare majority needs it. */
    TRANSFERS,
    /** All disks need about an election timeout for an fsync, and a leader is lost. */
    SLOWNESS;

    private static final List<Profile> CYCLE =
            List.of(SLOWNESS, CRASHES, DAMAGE, MISHAPS, STALLS, DAMAGE, CRASHES, MEMORY, TRANSFERS, DISASTERS);

    /** The last decimal digit of a seed chooses its profile. */
    public static Profile of(long seed) {
        return CYCLE.get(Math.floorMod(seed, CYCLE.size()));
    }
}
