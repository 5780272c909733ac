package io.mandate.verify.nemesis.application;

import io.mandate.verify.process.Waits;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** What can happen to an instance, or to its store. */
enum Fault {
    PAUSE,
    KILL,
    CUT_OFF_FROM_STORE,
    CUT_OFF_FROM_ALL,
    CLOCK_JUMPS,
    STORE_FAILS_OVER,
    RESET_BOTH_SIDES,
    RESET_CLIENT_SIDE,
    RESET_STORE_SIDE;

    static final List<Fault> OF_PROCESSES = List.of(PAUSE, KILL, CUT_OFF_FROM_STORE, CUT_OFF_FROM_ALL);

    /** A pair begins with one of these. */
    static final List<Fault> OF_SURROUNDINGS = List.of(CLOCK_JUMPS, STORE_FAILS_OVER);

    static final List<Fault> RESETS = List.of(RESET_BOTH_SIDES, RESET_CLIENT_SIDE, RESET_STORE_SIDE);

    /** A fault that lasts. */
    interface Injected {
        /** Ends it, and returns whether it has fired. */
        boolean heal() throws Exception;
    }

    Injected inject(Fleet fleet, Instance victim, SplittableRandom random) throws Exception {
        return switch (this) {
            case PAUSE -> {
                victim.process().suspend();
                yield () -> {
                    victim.process().resume();
                    return true;
                };
            }
            case KILL -> {
                victim.process().kill9();
                yield () -> {
                    victim.startAgain();
                    return true;
                };
            }
            case CUT_OFF_FROM_STORE -> cut(victim.toStore);
            case CUT_OFF_FROM_ALL ->
                cut(Stream.concat(victim.toStore.stream(), Stream.of(victim.toDatabase))
                        .toList());
            case CLOCK_JUMPS -> {
                fleet.journal.note("the clock of " + victim + " jumps by " + victim.clock.jump(random));
                yield victim.clock::correct;
            }
            case STORE_FAILS_OVER -> fleet.stage.store().failOver().begin();
            case RESET_BOTH_SIDES -> reset(fleet, victim, Relay.Side.SERVER, Relay.Side.CLIENT);
            case RESET_CLIENT_SIDE -> reset(fleet, victim, Relay.Side.CLIENT);
            case RESET_STORE_SIDE -> reset(fleet, victim, Relay.Side.SERVER);
        };
    }

    private static Injected reset(Fleet fleet, Instance victim, Relay.Side... sides) {
        // A failover may just have closed them all.
        Waits.until(Fleet.PROGRESS_TIMEOUT, () -> victim.toStore.stream().anyMatch(Relay::hasConnections));
        long fromNanos = System.nanoTime();
        victim.toStore.forEach(relay -> relay.reset(sides));
        return () -> {
            if (List.of(sides).contains(Relay.Side.SERVER)) {
                fleet.seemingDeaths.add(new SeemingDeath(victim.name, fromNanos, System.nanoTime()));
            }
            return victim.toStore.stream().map(Relay::finishResets).toList().contains(true);
        };
    }

    private static Injected cut(List<Relay> relays) {
        relays.forEach(Relay::cut);
        return () -> relays.stream().map(Relay::heal).toList().contains(true);
    }
}
