package io.mandate.verify.simulation.lease;

import io.mandate.election.internal.elections.session.SessionOptions;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import io.mandate.verify.simulation.guard.GuardedWrites;
import io.mandate.verify.simulation.lease.KeptConnections.Connection;
import io.mandate.verify.simulation.shared.Outcome;
import io.mandate.verify.simulation.shared.TermChecker;
import io.mandate.verify.simulation.shared.Trace;
import io.mandate.verify.simulation.shared.World;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * Early take-over in a simulation: which processes have the setting, the faults of their connections, and whose term
 * may end before its deadline. It has random numbers of its own, and changes nothing in a simulation where it is off.
 *
 * <p>A valid term may lose its key, and overlap with the next, only if the store saw a connection of its lease closed
 * at least a grace ago, and no renewal that the holder sent after it had noticed this was acknowledged. So a holder
 * that is only paused or cut off, or whose store restarts, has its whole TTL. Tokens must grow, and guards must refuse
 * stale writes, without exception.
 *
 * <p>Latencies here often exceed the grace, so the counts of take-overs and overlaps say nothing about their rates in
 * production.
 */
public final class EarlyTakeOvers implements TermChecker.Deposals {
    /** Whether three processes in four have the setting, or none. */
    public enum Setting {
        OFF,
        ON
    }

    public static final String TAKE_OVERS = "early take-overs from dead holders";
    public static final String OVERLAPS = "overlaps with living holders";
    public static final String STALE_WRITES = "stale writes accepted";

    private static final long GRACE_MILLIS_MAX = 300;

    private final Setting setting;
    private final RandomGenerator random;
    private final VirtualTime time;
    private final Trace trace;
    private final KeptConnections connections;
    private final Map<VirtualScheduler, BindingClient> clients = new LinkedHashMap<>();
    private final Set<VirtualScheduler> dead = new HashSet<>();
    private long takeOvers;
    private long overlaps;
    private long resets;
    private long restarts;

    public EarlyTakeOvers(Setting setting, long seed, SimulatedStore store, VirtualTime time, Trace trace) {
        this.setting = setting;
        this.random = new SplittableRandom(~seed);
        this.time = time;
        this.trace = trace;
        this.connections = new KeptConnections(store, time, trace);
    }

    public boolean isOn() {
        return setting == Setting.ON;
    }

    /**
     * The store of a new process.
     *
     * @param withLeases makes it from the process' connection
     */
    public LeaseStore client(VirtualScheduler process, LeaseStore connection, UnaryOperator<LeaseStore> withLeases) {
        if (!isOn()) {
            return withLeases.apply(connection);
        }
        long millis = random.nextInt(4) == 0 ? 0 : random.nextLong(SessionOptions.GRACE_MILLIS_MIN, GRACE_MILLIS_MAX);
        trace.event(process, "has a grace of %d ms", millis);
        BindingClient client = new BindingClient(connection, connections, process, Duration.ofMillis(millis));
        clients.put(process, client);
        return client.checked(withLeases.apply(client));
    }

    private BindingClient clientOf(VirtualScheduler process) {
        return Objects.requireNonNull(clients.get(process));
    }

    /** Zero for a process without the setting. */
    public Duration grace(VirtualScheduler process) {
        return isOn() ? clientOf(process).grace() : Duration.ZERO;
    }

    /** Has a process killed, resets its connection, or restarts the store. */
    public void injectFault(VirtualScheduler process, Runnable kill) {
        BindingClient client = clientOf(process);
        switch (random.nextInt(8)) {
            case 0, 1 -> kill.run();
            case 2 -> restartStore();
            default -> client.present().ifPresent(connection -> reset(client, connection));
        }
    }

    /** The side that a proxy does not reset finds out later. */
    private void reset(BindingClient client, Connection connection) {
        resets++;
        int sides = random.nextInt(3);
        long holderNanos = sides == 0 ? nanosUpTo(3_000) : 0;
        long storeNanos = sides == 1 ? nanosUpTo(3_000) : 0;
        trace.event(
                connection.name,
                "FAULT: reset, the holder's side after %.1f ms and the store's after %.1f ms",
                holderNanos / 1e6,
                storeNanos / 1e6);
        client.notice(connection, holderNanos);
        time.after(storeNanos, () -> connections.close(connection));
    }

    private void restartStore() {
        restarts++;
        connections.restart(Duration.ofNanos(trace.fault("store", "restarts", nanosUpTo(10L << random.nextInt(7)))));
        for (BindingClient client : clients.values()) {
            client.present().ifPresent(ended -> client.notice(ended, random.nextBoolean() ? 0 : nanosUpTo(3_000)));
        }
    }

    /** Resets both sides of a connection in the absence of other faults, which must not cost a term. */
    public void resetHarmlessly(VirtualScheduler process) {
        clientOf(process).resetHarmlessly();
    }

    /** The kernel closes the connection of a killed process, unless the whole host is lost. */
    public void killed(VirtualScheduler process) {
        dead.add(process);
        if (isOn() && random.nextInt(5) > 0) {
            clientOf(process).present().ifPresent(connections::close);
        }
    }

    /**
     * Only if the store saw a connection of its present lease closed at least a grace ago, and no renewal that the
     * holder sent after it had noticed was acknowledged. A pause, a cut-off or a restart of the store is no reason.
     */
    @Override
    public boolean mayBeDeposed(VirtualScheduler holder) {
        return isOn() && clientOf(holder).mayBeDeposed();
    }

    @Override
    public void deposed(VirtualScheduler holder) {
        trace.event(holder, "is replaced before its deadline");
        if (dead.contains(holder)) {
            takeOvers++;
        } else {
            overlaps++;
        }
    }

    /** For {@link Outcome#counts}. */
    public Map<String, Long> counts(GuardedWrites.Counts writes) {
        Map<String, Long> counts = new LinkedHashMap<>();
        if (isOn()) {
            counts.put("kills", (long) dead.size());
            counts.put("resets", resets);
            counts.put("restarts of the store", restarts);
            counts.put(TAKE_OVERS, takeOvers);
            counts.put(OVERLAPS, overlaps);
            counts.put("guarded writes", writes.written());
            counts.put("stale writes refused", writes.refused());
            counts.put(STALE_WRITES, writes.stale());
        }
        return counts;
    }

    private long nanosUpTo(long millis) {
        return World.nanosUpTo(random, millis);
    }
}
