package io.mandate.verify.nemesis.cluster;

/** What the nemesis can do. {@code docs/internals/nemesis.md} says how. */
enum Fault {
    MINORITY_CUT_OFF(Layer.AROUND, Strikes.NO_NODE, NetworkFaults::cutOffMinority),
    NO_MAJORITY(Layer.AROUND, Strikes.NO_NODE, NetworkFaults::leaveNoMajority),
    BRIDGE(Layer.AROUND, Strikes.NO_NODE, NetworkFaults::bridge),
    CANNOT_CALL(Layer.AROUND, Strikes.VICTIM, NetworkFaults::cutOutgoing),
    CANNOT_BE_CALLED(Layer.AROUND, Strikes.VICTIM, NetworkFaults::cutIncoming),
    PACKETS_LOST(Layer.AROUND, Strikes.ALL, NetworkFaults::lose),
    PACKETS_DELAYED(Layer.AROUND, Strikes.NO_NODE, NetworkFaults::delay),
    CLOCK_JUMPS(Layer.AROUND, Strikes.NO_NODE, ProcessFaults::jumpClock),

    KILL_ONE(Layer.NODE, Strikes.VICTIM, ProcessFaults::killOne),
    KILL_ALL(Layer.NODE, Strikes.ALL, ProcessFaults::killAll),
    PAUSE(Layer.NODE, Strikes.VICTIM, ProcessFaults::pause),
    PROCESSOR_STARVED(Layer.NODE, Strikes.VICTIM, ProcessFaults::starve),
    DISK_SLOW(Layer.NODE, Strikes.VICTIM, DiskFaults::slowDown),
    DISK_HANGS(Layer.NODE, Strikes.VICTIM, DiskFaults::hang),
    DISK_FAILS(Layer.NODE, Strikes.VICTIM, DiskFaults::fail),
    DISK_FULL(Layer.NODE, Strikes.VICTIM, DiskFaults::fill),
    BIT_FLIPPED(Layer.NODE, Strikes.VICTIM, DiskFaults::flipBit),
    POWER_LOST_BY_ONE(Layer.NODE, Strikes.VICTIM, DiskFaults::losePowerOfOne),
    POWER_LOST_BY_ALL(Layer.NODE, Strikes.ALL, DiskFaults::losePowerOfAll),

    MEMBER_REPLACED(Layer.OPERATOR, Strikes.VICTIM, Operator::replace),
    ROLLING_UPGRADE(Layer.OPERATOR, Strikes.NO_NODE, Operator::upgrade),
    DESCRIPTORS_EXHAUSTED(Layer.OPERATOR, Strikes.VICTIM, ProcessFaults::leakConnections),

    // Only large plans have the faults from here on.
    LINKS_SLOW(Layer.AROUND, Strikes.NO_NODE, NetworkFaults::throttle),

    BACKUP_HANGS(Layer.SEQUENCE, Strikes.ALL, SlowSequences::hangBackups),
    TRANSFER_INTERRUPTED(Layer.SEQUENCE, Strikes.ALL, SlowSequences::interruptTransfer),
    ALL_DISKS_SLOW(Layer.SEQUENCE, Strikes.ALL, SlowSequences::slowDownDisks),
    SLOW_DISKS_LOSE_LEADER(Layer.SEQUENCE, Strikes.ALL, SlowSequences::killLeaderOfSlowDisks),
    OLD_IMAGE(Layer.SEQUENCE, Strikes.ALL, VolumeSequences::restoreOne),
    STAGGERED_IMAGES(Layer.SEQUENCE, Strikes.ALL, VolumeSequences::restoreAll),
    VOLUME_FORGOTTEN(Layer.SEQUENCE, Strikes.ALL, VolumeSequences::forgetVolume),
    ONLY_COPY_FORGOTTEN(Layer.SEQUENCE, Strikes.ALL, VolumeSequences::forgetOnlyCopy),
    ONE_LATE_AFTER_POWER_LOSS(Layer.SEQUENCE, Strikes.ALL, VolumeSequences::losePowerAndOneNode);

    /** A pair has a fault around the nodes and one in them. The others come alone. */
    enum Layer {
        AROUND,
        NODE,
        OPERATOR,
        /** Steps on three nodes, which write the large values and demand progress themselves. */
        SEQUENCE
    }

    /** The nodes of which no work is expected while the fault lasts. A partition tells the {@link Harm} its links. */
    enum Strikes {
        NO_NODE,
        VICTIM,
        ALL
    }

    /** A fault that lasts. */
    interface Injected {
        /** Ends it, starts the nodes that it has ended, and returns whether it has fired. */
        boolean heal();
    }

    private interface Injection {
        Injected begin(Testbed testbed, Machine victim);
    }

    final Layer layer;
    private final Strikes strikes;

    @SuppressWarnings("ImmutableEnumChecker") // A static method.
    private final Injection injection;

    Fault(Layer layer, Strikes strikes, Injection injection) {
        this.layer = layer;
        this.strikes = strikes;
        this.injection = injection;
    }

    Injected inject(Testbed testbed, Machine victim) {
        if (strikes == Strikes.ALL) {
            testbed.harm.strikeAll();
        } else if (strikes == Strikes.VICTIM) {
            testbed.harm.strike(victim.index());
        }
        return injection.begin(testbed, victim);
    }
}
