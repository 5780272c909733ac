package io.mandate.verify.simulation.shared;

import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.time.Preemption;
import io.mandate.testkit.time.VirtualScheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Lets time pass in the middle of tasks: at any reading of a clock and before any effect, the process may be paused,
 * its machine suspended, its thread stalled, or one of its clocks may jump.
 *
 * <p>Each seed has its own bias. It chooses how often that happens, whether it happens most often soon after an answer
 * about a lease, and how many of the delays end near the deadline of the process' lease: an interval of some
 * milliseconds, in which holder and store disagree, and which uniform delays would seldom hit.
 */
public final class Preemptions {
    /** The faults of clocks that the library must bear in a seed. */
    public enum Clocks {
        /** The wall clock is set forward. */
        FORWARD,
        /** Also, the machine is suspended. */
        SUSPENDED,
        /**
         * The wall clock is set either way. A machine that is suspended while its wall clock is set back by the same
         * time can notice neither. No invariant covers both, so a seed has one or the other.
         */
        SET_BACK
    }

    private static final long MILLI = World.MILLI;

    /** How many points after an answer count as soon: enough to tell some elections of it. */
    private static final int POINTS_SOON = 48;

    private record Stopped(VirtualScheduler process, long untilNanos) {}

    private final RandomGenerator random;
    private final Trace trace;
    private final long ttlNanos;
    private final Clocks clocks;
    private final boolean monotonicJumps;
    private final int pointsBetweenMax;
    private final double afterGrant;
    private final double afterRenewal;
    private final double nearDeadline;
    /** The tasks that are stopped, the last one first. Each is a call within the one before. */
    private final Deque<Stopped> stopped = new ArrayDeque<>();

    private boolean enabled;
    private long pauses;
    private long jumps;

    /**
     * @param monotonicJumps whether the monotonic clock may jump forward. For a process that ends the leases of others
     *     by that clock, it would break the drift bound
     */
    public Preemptions(RandomGenerator random, Trace trace, Duration ttl, Clocks clocks, boolean monotonicJumps) {
        this.random = random;
        this.trace = trace;
        this.ttlNanos = ttl.toNanos();
        this.clocks = clocks;
        this.monotonicJumps = monotonicJumps;
        this.pointsBetweenMax = 1_000 << random.nextInt(7);
        this.afterGrant = random.nextBoolean() ? random.nextDouble(0.7) : 0;
        this.afterRenewal = random.nextBoolean() ? random.nextDouble(0.1) : 0;
        this.nearDeadline = random.nextDouble();
    }

    /** Whether tasks are preempted from now on; at first they are not. */
    public void enable(boolean on) {
        enabled = on;
    }

    /** Computes something for the simulation itself, at one instant. */
    public <T> T without(Supplier<T> observation) {
        boolean before = enabled;
        enabled = false;
        try {
            return observation.get();
        } finally {
            enabled = before;
        }
    }

    /** Whether a process is in the middle of a task. */
    public boolean holds(VirtualScheduler process) {
        return stopped.stream().anyMatch(task -> task.process == process);
    }

    public long pauses() {
        return pauses;
    }

    public long jumps() {
        return jumps;
    }

    /** Preempts a process, which must use the store that is returned, so that its deadlines are known. */
    public LeaseStore of(VirtualScheduler process, LeaseStore store, double driftBound) {
        Target target = new Target(process, store, (long) (ttlNanos * (1 - driftBound)));
        process.preemptBy(target);
        return target;
    }

    private final class Target extends InterceptedStore implements Preemption {
        private final VirtualScheduler process;
        private final long heldNanos;
        private int pointsLeft = random.nextInt(pointsBetweenMax);
        /** By the process' monotonic clock. */
        private long deadlineNanos;

        Target(VirtualScheduler process, LeaseStore store, long heldNanos) {
            super(store);
            this.process = process;
            this.heldNanos = heldNanos;
            this.deadlineNanos = monotonicNanos();
        }

        private long monotonicNanos() {
            return without(process::now).monotonicNanos();
        }

        @Override
        protected <A> CompletionStage<A> intercept(Request request, Supplier<CompletionStage<A>> send) {
            Operation operation = request.operation();
            if (operation != Operation.GRANT && operation != Operation.RENEW) {
                return send.get();
            }
            long sentNanos = monotonicNanos();
            return send.get().thenApply(answer -> {
                deadlineNanos = Math.max(deadlineNanos, sentNanos + heldNanos);
                if (random.nextDouble() < (operation == Operation.GRANT ? afterGrant : afterRenewal)) {
                    pointsLeft = random.nextInt(POINTS_SOON);
                }
                return answer;
            });
        }

        @Override
        public void at(Point point) {
            if (enabled && pointsLeft-- <= 0) {
                pointsLeft = random.nextInt(pointsBetweenMax);
                preempt(point, delayNanos());
            }
        }

        private long delayNanos() {
            if (random.nextDouble() < nearDeadline) {
                long spreadNanos = MILLI << random.nextInt(7);
                long nanos = deadlineNanos - monotonicNanos() + random.nextLong(-spreadNanos / 2, spreadNanos);
                if (nanos > 0) {
                    return nanos;
                }
            }
            return 1 + random.nextLong(random.nextBoolean() ? ttlNanos / 20 : 2 * ttlNanos);
        }

        private void preempt(Point point, long nanos) {
            int what = random.nextInt(10);
            if (what == 0) {
                process.setWallForward(jump("wall clock set forward in a task", nanos));
            } else if (what == 1 && monotonicJumps) {
                process.setMonotonicForward(jump("monotonic clock jumps forward in a task", nanos));
            } else if (what == 2 && clocks == Clocks.SET_BACK) {
                process.setWallBack(jump("wall clock set back in a task", nanos));
            } else {
                // Effects are also caused under locks, which would not keep the other simulated threads out.
                stop(what == 2 && clocks == Clocks.SUSPENDED, what > 7 && point == Point.CLOCK, nanos);
            }
        }

        private long jump(String fault, long nanos) {
            jumps++;
            return trace.fault(process, fault, nanos);
        }

        private void stop(boolean machine, boolean threadOnly, long wantedNanos) {
            Stopped outer = stopped.peek();
            long nanos = outer == null ? wantedNanos : Math.min(wantedNanos, outer.untilNanos - trace.nanos());
            if (nanos <= 0) {
                return;
            }
            pauses++;
            stopped.push(new Stopped(process, trace.nanos() + nanos));
            if (machine) {
                process.suspend(trace.fault(process, "machine suspended in a task", nanos));
                process.pauseHere(nanos);
            } else if (threadOnly) {
                process.stallHere(trace.fault(process, process.insideLoop() ? "loop stalls" : "thread stalls", nanos));
            } else {
                process.pauseHere(trace.fault(process, "process paused in a task", nanos));
            }
            stopped.pop();
            trace.event(process, "goes on with its task");
        }
    }
}
