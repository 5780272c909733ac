package io.mandate.verify.simulation.store;

import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The clients of one group that hold leases: each renews its lease for a while, and then lets it expire. No lease ends
 * before its time, counted from the last renewal that was confirmed (L1, L2). The time in which the leader stands still
 * does not count (L3), nor does that before it led (L4).
 */
final class LeaseHolders implements GroupWitness.LeaseObserver {
    private static final long MILLIS = 1_000_000;

    /** The clocks of a holder and of a leader may differ by so much. */
    private static final double COUNTED = 1 - 2 * Machine.DRIFT_MAX;

    /** A leader's thread sleeps for up to 100 ms, and a delay of 50 ms is ordinary. */
    private static final long UNNOTICED_NANOS_MAX = 150 * MILLIS;

    private static final class Held {
        final long ttlNanos;

        /** When the holder stops renewing. */
        final long abandonedNanos;

        long confirmedNanos;
        long safeUntilNanos;
        long endedNanos = Long.MAX_VALUE;

        Held(long ttlNanos, long abandonedNanos) {
            this.ttlNanos = ttlNanos;
            this.abandonedNanos = abandonedNanos;
        }
    }

    private final Environment environment;
    private final HistoryClients clients;
    private final Map<Long, Held> leases = new TreeMap<>();

    LeaseHolders(Environment environment, HistoryClients clients) {
        this.environment = environment;
        this.clients = clients;
    }

    /** Requests a lease, and a key that ends with it. */
    void begin(Machine machine) {
        long leaseId = environment.origin.firstNumber() + leases.size() + 1L;
        long ttlMillis = 300 + environment.random.nextLong(1_500);
        long nowNanos = environment.timeline.nowNanos();
        Held held = new Held(ttlMillis * MILLIS, nowNanos + environment.random.nextLong(4_000 * MILLIS));
        leases.put(leaseId, held);
        clients.call(machine, at -> {
            long callNanos = environment.timeline.nowNanos();
            at.replica()
                    .propose(Request.of(new Command.LeaseGrant(leaseId, ttlMillis)))
                    .thenAccept(answer -> {
                        if (answer instanceof Outcome.Granted) {
                            confirmed(leaseId, held, callNanos);
                            attachKey(leaseId);
                            renewLater(leaseId, held);
                        }
                    });
        });
    }

    private void attachKey(long leaseId) {
        clients.call(environment.anyMachine(), at -> {
            HistoryClients.Write write = clients.begin(HistoryClients.KEYS + (int) leaseId);
            at.replica().propose(Request.of(write.put(leaseId))).whenComplete(write::ended);
        });
    }

    private void renewLater(long leaseId, Held held) {
        environment.timeline.in(environment.random.nextLong(held.ttlNanos / 2), () -> {
            boolean abandoned = !environment.isFaulty() || environment.timeline.nowNanos() >= held.abandonedNanos;
            if (!abandoned && held.endedNanos == Long.MAX_VALUE) {
                renew(leaseId, held);
                renewLater(leaseId, held);
            }
        });
    }

    private void renew(long leaseId, Held held) {
        clients.call(environment.anyMachine(), at -> {
            long callNanos = environment.timeline.nowNanos();
            at.keeper().renew(leaseId).thenAccept(time -> {
                if (!time.isNotFound()) {
                    confirmed(leaseId, held, callNanos);
                }
            });
        });
    }

    /** The holder relies on the lease for its whole time, counted from the request. */
    private void confirmed(long leaseId, Held held, long callNanos) {
        long safeUntilNanos = callNanos + (long) (held.ttlNanos * COUNTED);
        held.confirmedNanos = Math.max(held.confirmedNanos, callNanos);
        held.safeUntilNanos = Math.max(held.safeUntilNanos, safeUntilNanos);
        requireSafe(leaseId, held);
    }

    private void requireSafe(long leaseId, Held held) {
        if (held.endedNanos < held.safeUntilNanos) {
            environment.timeline.violated(
                    "L1",
                    "lease " + leaseId + " ended at " + held.endedNanos / MILLIS
                            + " ms, and its holder relies on it until " + held.safeUntilNanos / MILLIS + " ms");
        }
    }

    /** The number of leases that have ended. */
    long ended() {
        return leases.values().stream()
                .filter(held -> held.endedNanos < Long.MAX_VALUE)
                .count();
    }

    /** Whether every lease that was granted has ended. */
    boolean haveEnded() {
        return leases.values().stream().allMatch(held -> held.safeUntilNanos == 0 || held.endedNanos < Long.MAX_VALUE);
    }

    private void requireAge(String invariant, long leaseId, Held held, long fromNanos, long pausedNanos) {
        long agedNanos = held.endedNanos - fromNanos - pausedNanos;
        if (agedNanos < (long) (held.ttlNanos * COUNTED)) {
            environment.timeline.violated(
                    invariant,
                    "lease " + leaseId + " of " + held.ttlNanos / MILLIS + " ms ended when its leader had counted "
                            + agedNanos / MILLIS + " ms, and had stood still for " + pausedNanos / MILLIS + " ms");
        }
    }

    @Override
    public void ended(long leaseId, GroupWitness.@Nullable Leadership ending) {
        Held held = leases.get(leaseId);
        if (held == null || held.endedNanos < Long.MAX_VALUE) {
            return;
        }
        GroupWitness.Leadership leader = Objects.requireNonNull(ending);
        held.endedNanos = environment.timeline.nowNanos();
        environment.tell("lease " + leaseId, "has ended");
        requireSafe(leaseId, held);
        requireAge("L4", leaseId, held, leader.sinceNanos(), 0);
        long fromNanos = Math.max(held.confirmedNanos, leader.sinceNanos());
        long pausedNanos = leader.machine().noticedPausesNanos(fromNanos, UNNOTICED_NANOS_MAX);
        requireAge("L3", leaseId, held, fromNanos, pausedNanos);
    }
}
