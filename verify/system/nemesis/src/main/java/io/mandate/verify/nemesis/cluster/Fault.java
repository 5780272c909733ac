package io.mandate.verify.nemesis.cluster;

/** What the nemesis can do. {@code docs/internals/nemesis.md} says how, and what shows that it has fired. */
enum Fault {
    MINORITY_CUT_OFF(Layer.AROUND, Spares.MAJORITY, NetworkFaults::cutOffMinority),
    NO_MAJORITY(Layer.AROUND, Spares.NOBODY, NetworkFaults::leaveNoMajority),
    BRIDGE(Layer.AROUND, Spares.MAJORITY, NetworkFaults::bridge),
    CANNOT_CALL(Layer.AROUND, Spares.MAJORITY, NetworkFaults::cutOutgoing),
    CANNOT_BE_CALLED(Layer.AROUND, Spares.MAJORITY, NetworkFaults::cutIncoming),
    PACKETS_LOST(Layer.AROUND, Spares.NOBODY, NetworkFaults::lose),
    PACKETS_DELAYED(Layer.AROUND, Spares.MAJORITY, NetworkFaults::delay),
    CLOCK_JUMPS(Layer.AROUND, Spares.MAJORITY, ProcessFaults::jumpClock),

    KILL_ONE(Layer.NODE, Spares.MAJORITY, ProcessFaults::killOne),
    KILL_ALL(Layer.NODE, Spares.NOBODY, ProcessFaults::killAll),
    PAUSE(Layer.NODE, Spares.MAJORITY, ProcessFaults::pause),
    PROCESSOR_STARVED(Layer.NODE, Spares.MAJORITY, ProcessFaults::starve),
    DISK_SLOW(Layer.NODE, Spares.MAJORITY, DiskFaults::slowDown),
    DISK_HANGS(Layer.NODE, Spares.MAJORITY, DiskFaults::hang),
    DISK_FAILS(Layer.NODE, Spares.MAJORITY, DiskFaults::fail),
    DISK_FULL(Layer.NODE, Spares.MAJORITY, DiskFaults::fill),
    BIT_FLIPPED(Layer.NODE, Spares.MAJORITY, DiskFaults::flipBit),
    POWER_LOST_BY_ONE(Layer.NODE, Spares.MAJORITY, DiskFaults::losePowerOfOne),
    POWER_LOST_BY_ALL(Layer.NODE, Spares.NOBODY, DiskFaults::losePowerOfAll),

    MEMBER_REPLACED(Layer.OPERATOR, Spares.MAJORITY, Operator::replace),
    ROLLING_UPGRADE(Layer.OPERATOR, Spares.MAJORITY, Operator::upgrade);

    /** A pair has a fault around the nodes and one in them. An operator works alone. */
    enum Layer {
        AROUND,
        NODE,
        OPERATOR
    }

    /** Who must go on with the work while this fault alone lasts. */
    enum Spares {
        MAJORITY,
        NOBODY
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
    final Spares spares;

    @SuppressWarnings("ImmutableEnumChecker") // A static method.
    private final Injection injection;

    Fault(Layer layer, Spares spares, Injection injection) {
        this.layer = layer;
        this.spares = spares;
        this.injection = injection;
    }

    Injected inject(Testbed testbed, Machine victim) {
        return injection.begin(testbed, victim);
    }
}
