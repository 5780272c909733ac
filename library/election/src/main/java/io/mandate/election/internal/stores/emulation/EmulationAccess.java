package io.mandate.election.internal.stores.emulation;

import io.mandate.election.internal.FacadeAccess;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.store.records.CasStore;
import io.mandate.election.store.records.EmulatedLeases;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Gives the test kit access to the non-public constructor of {@link EmulatedLeases}, so that it can supply virtual time
 * and seeded randomness. Thread-safe.
 */
public final class EmulationAccess {
    /**
     * The constructor arguments of {@link EmulatedLeases}.
     *
     * @param loop the event loop, which is closed when the emulated leases are closed
     */
    public record Parts(CasStore store, Scheduler loop, double driftBound, RandomGenerator random) {}

    private static final FacadeAccess<EmulatedLeases, Parts> STORES = new FacadeAccess<>(EmulatedLeases.class);

    private EmulationAccess() {}

    /** Called once, by the initialiser of {@link EmulatedLeases}. */
    public static void install(Function<Parts, EmulatedLeases> create, Function<EmulatedLeases, Parts> parts) {
        STORES.install(create, parts);
    }

    public static EmulatedLeases of(Parts parts) {
        return STORES.create(parts);
    }
}
