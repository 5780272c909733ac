package io.mandate.verify.simulation.store;

import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import io.mandate.verify.simulation.timeline.Violation;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The clients of one group that hold leases: each renews its lease for a while, and then lets it expire. No lease ends
 * before its time, counted from the last renewal that was confirmed (L1, L2). The time in which the leader stands still
 * does not count (L3), nor does that before it led (L4). Of a long lease, the time under earlier leaders counts too,
 * but not that without a leader; and a change of leader adds a second at most.
 */
final class LeaseHolders implements GroupChecker.LeaseObserver {
    private static final long MILLIS = 1_000_000;

    /** The clocks of a holder and of a leader may differ by so much. */
    private static final double COUNTED = 1 - 2 * Machine.DRIFT_MAX;

    /** A leader's thread sleeps for up to 100 ms, and a delay of 50 ms is ordinary. */
    private static final long UNNOTICED_NANOS_MAX = 150 * MILLIS;

    /** From this TTL on, a leader passes the remaining time on to the next. */
    private static final long LONG_TTL_MILLIS = 5_000;

    /** The interval of checkpoints, and some time to commit one. */
    private static final long ADDED_BY_A_LEADER_NANOS_MAX = 1_200 * MILLIS;

    /** For a grant and an expiry to be committed, and for the holder to look. */
    private static final long LATE_NANOS_MAX = 300 * MILLIS;

    private static final class Held {
        final long ttlNanos;

        /** When the holder stops renewing. */
        final long abandonedNanos;

        /** The number of terms with a leader when it was granted. */
        int termsBefore;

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
    private final GroupChecker checker;
    private final Map<Long, Held> leases = new TreeMap<>();

    LeaseHolders(Environment environment, HistoryClients clients, GroupChecker checker) {
        this.environment = environment;
        this.clients = clients;
        this.checker = checker;
    }

    /** Requests a lease, and a key that ends with it. */
    void begin(Machine machine) {
        boolean isLong = environment.hasLongLeases && environment.isFaulty() && environment.random.nextBoolean();
        long ttlMillis = (isLong ? LONG_TTL_MILLIS : 300) + environment.random.nextLong(isLong ? 500 : 1_500);
        grant(machine, ttlMillis, environment.random.nextLong(4_000 * MILLIS));
    }

    /**
     * Leaves a long lease to itself in a store without faults, and moves the leader in the middle of its time. Returns
     * when the lease has ended, which must not take much longer for that (L4).
     */
    void requireEndDespiteNewLeader(int group, Progress progress) {
        Held held = grant(environment.leaderOf(group).orElseGet(environment::anyMachine), LONG_TTL_MILLIS, 0);
        environment.timeline.runUntil(environment.timeline.nowNanos() + 3_000 * MILLIS);
        environment.moveLeader(group, environment.anyMachine());
        progress.awaitHealed("a long lease ends", () -> held.safeUntilNanos == 0 || held.endedNanos < Long.MAX_VALUE);
        long changes = (long) checker.terms() - held.termsBefore;
        long ledNanos = checker.ledNanos(held.confirmedNanos);
        if (held.safeUntilNanos > 0
                && ledNanos > held.ttlNanos / COUNTED + LATE_NANOS_MAX + changes * ADDED_BY_A_LEADER_NANOS_MAX) {
            throw new Violation(
                    "L4",
                    "a lease of " + LONG_TTL_MILLIS + " ms lasted for " + ledNanos / MILLIS + " ms under "
                            + (changes + 1) + " leaders");
        }
    }

    private Held grant(Machine machine, long ttlMillis, long renewedNanos) {
        long leaseId = environment.origin.firstNumber() + leases.size() + 1L;
        Held held = new Held(ttlMillis * MILLIS, environment.timeline.nowNanos() + renewedNanos);
        held.termsBefore = checker.terms();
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
        return held;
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
        if (held.endedNanos < held.safeUntilNanos && checker.isJudged()) {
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

    private void requireAge(String invariant, long leaseId, Held held, long ledNanos, long pausedNanos) {
        long agedNanos = ledNanos - pausedNanos;
        if (agedNanos < (long) (held.ttlNanos * COUNTED)) {
            environment.timeline.violated(
                    invariant,
                    "lease " + leaseId + " of " + held.ttlNanos / MILLIS + " ms ended when its leader had counted "
                            + agedNanos / MILLIS + " ms, and had stood still for " + pausedNanos / MILLIS + " ms");
        }
    }

    @Override
    public void ended(long leaseId, GroupChecker.@Nullable Leadership ending) {
        Held held = leases.get(leaseId);
        if (held == null || held.endedNanos < Long.MAX_VALUE) {
            return;
        }
        GroupChecker.Leadership leader = Objects.requireNonNull(ending);
        held.endedNanos = environment.timeline.nowNanos();
        environment.tell("lease " + leaseId, "has ended");
        requireSafe(leaseId, held);
        long fromNanos = Math.max(held.confirmedNanos, leader.sinceNanos());
        long pausedNanos = leader.machine().noticedPausesNanos(fromNanos, UNNOTICED_NANOS_MAX);
        if (held.ttlNanos < LONG_TTL_MILLIS * MILLIS) {
            requireAge("L4", leaseId, held, held.endedNanos - leader.sinceNanos(), 0);
            requireAge("L3", leaseId, held, held.endedNanos - fromNanos, pausedNanos);
        } else {
            long ledNanos = checker.ledNanos(held.confirmedNanos);
            requireAge("L4", leaseId, held, ledNanos, 0);
            requireAge("L3", leaseId, held, ledNanos, pausedNanos);
            if (checker.terms() > held.termsBefore) {
                environment.count(Fault.INHERITED_LONG_LEASES);
            }
        }
    }
}
