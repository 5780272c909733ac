package io.mandate.verify.simulation.lock;

import io.mandate.election.Term;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.StoreFaults;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import io.mandate.verify.simulation.lease.PlantedLeaseFault;
import io.mandate.verify.simulation.lease.SimulatedLeases;
import io.mandate.verify.simulation.shared.Outcome;
import io.mandate.verify.simulation.shared.Preemptions;
import io.mandate.verify.simulation.shared.TermChecker;
import io.mandate.verify.simulation.shared.Trace;
import io.mandate.verify.simulation.shared.Violations;
import io.mandate.verify.simulation.shared.World;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a lock that only short-lived processes use, as commands from cron do: each comes, tries the lock, waits for
 * it a little or asks who holds it, and then exits or dies ({@link Visitor}). Their wall clocks disagree, in some seeds
 * by hours. Most seeds have a store without leases, where nobody stays long enough to see a lease run out.
 *
 * <p>At first the visitors overlap, while processes, clocks, the network and the store fail. Then the faults end, and
 * they come one after another, so that the true answer is known.
 *
 * <ul>
 *   <li>E1: a term that begins with time left has a larger token than all before.
 *   <li>E3: while a term has time left, its key is the first in the queue.
 *   <li>E9: no two terms are valid at one instant: see {@link TermChecker}.
 *   <li>Dead holder: without faults, a visitor gets the lock, and is told of no leader, unless a dead process has a key
 *       whose lease {@linkplain Visitor#maySeemAliveTo may seem alive}. It gets its answer within {@link #ANSWER}.
 *   <li>Living holder: a visitor that asks for the leader is told the holder whose term is valid all the while.
 *   <li>Exception: see {@link Violations}.
 * </ul>
 */
public final class LockSimulation {
    static final String LOCK = "nightly";
    static final Duration TTL = World.TTL;

    /** It may have to watch the lease of one that waited, which lasts five TTLs, and then another. */
    private static final Duration ANSWER = TTL.multipliedBy(12);

    private static final Duration FAULTY = Duration.ofSeconds(5);
    /** Longer than the longest fault, and than the way of the latest request. */
    private static final Duration HEALING = Duration.ofSeconds(12);

    private static final int CALM_VISITS = 6;
    private static final long[] SKEWS_MILLIS = {0, 300, 3_000, 7_200_000};

    private final SplittableRandom random;
    private final VirtualTime time = new VirtualTime();
    private final Trace trace;
    private final SimulatedStore store;
    private final SimulatedLeases leases;
    private final Violations violations;
    private final Preemptions preemptions;
    private final TermChecker checker;
    private final long skewMillis;
    private final Map<String, Visitor> visitors = new LinkedHashMap<>();
    private boolean faulty = true;
    private @Nullable Visitor holder;
    private long largestToken;
    private int takenFromTheDead;

    /** @param seed determines all events */
    public LockSimulation(long seed) {
        this(seed, Trace.OFF);
    }

    /** @param trace receives a line for each event */
    public LockSimulation(long seed, Consumer<String> trace) {
        this.random = new SplittableRandom(seed);
        this.trace = new Trace(time, trace);
        this.store = new SimulatedStore(time, random.nextLong());
        boolean ofStore = random.nextInt(4) == 0;
        this.leases = (ofStore ? SimulatedLeases.Kind.STORE : SimulatedLeases.Kind.HOSTS)
                .in(store, time, PlantedLeaseFault.NONE);
        this.violations = new Violations(this.trace);
        Preemptions.Clocks clocks = random.nextBoolean() ? Preemptions.Clocks.SUSPENDED : Preemptions.Clocks.SET_BACK;
        this.preemptions = new Preemptions(random.split(), this.trace, TTL, clocks, ofStore);
        this.checker = new TermChecker(violations, preemptions, term -> false);
        this.skewMillis = SKEWS_MILLIS[random.nextInt(SKEWS_MILLIS.length)];
        this.trace.event("store", "%s leases, wall clocks off by up to %d ms", ofStore ? "has" : "has no", skewMillis);
    }

    /**
     * The result of a run.
     *
     * @param takenFromTheDead visitors that had to get the true answer although a dead process had a key
     */
    public record Result(Outcome outcome, int takenFromTheDead) {
        @Nullable
        String violation() {
            return outcome.violation();
        }
    }

    /** Runs all phases. */
    public Result run() {
        violations.watch(this::simulate);
        Outcome outcome = new Outcome(violations.all(), checker.terms(), preemptions.pauses(), preemptions.jumps());
        return new Result(outcome, takenFromTheDead);
    }

    private void simulate() {
        StoreFaults faults = random.nextBoolean() ? World.randomFaults(random) : StoreFaults.NONE;
        trace.event("store", "%s", faults);
        store.faults(faults);
        preemptions.enable(random.nextInt(4) > 0);
        time.after(0, this::arriveAmidFaults);
        time.runFor(FAULTY);
        trace.event("all", "no more faults");
        faulty = false;
        preemptions.enable(false);
        store.faults(StoreFaults.NONE);
        visitors.values().forEach(Visitor::die);
        time.runFor(HEALING);
        for (int i = 0; i < CALM_VISITS && !violations.any(); i++) {
            visitAlone();
            time.runFor(Duration.ofNanos(nanosUpTo(random.nextBoolean() ? 2_000 : 12_000)));
        }
    }

    private void arriveAmidFaults() {
        if (!faulty) {
            return;
        }
        List<Visitor.Errand> errands = List.of(Visitor.Errand.values());
        Visitor visitor = arrive(errands.get(random.nextInt(errands.size())));
        if (random.nextInt(3) == 0) {
            time.after(nanosUpTo(random.nextBoolean() ? 100 : 2_500), visitor::die);
        }
        if (random.nextInt(10) == 0) {
            store.goAway(Duration.ofNanos(trace.fault("store", "unavailable", nanosUpTo(1_500))));
        }
        time.after(nanosUpTo(1_600), this::arriveAmidFaults);
    }

    private Visitor arrive(Visitor.Errand errand) {
        double bound = World.DRIFT_BOUND;
        double rate = random.nextDouble(1 - bound / 2, 1 + bound / 2);
        VirtualScheduler process = new VirtualScheduler(time, "cron-" + visitors.size(), rate);
        long aheadNanos = nanosUpTo(2 * skewMillis) - skewMillis * World.MILLI;
        process.setWallForward(aheadNanos);
        trace.event(process, "starts to %s, wall clock %+.1f ms", errand, aheadNanos / 1e6);
        LeaseStore client = leases.client(store.client(process), process, bound, random.nextLong());
        LeaseStore requests = preemptions.of(process, trace.requests(process, client), bound);
        Visitor visitor = new Visitor(this, process, requests, random.split());
        visitors.put(process.toString(), visitor);
        process.deliver(() -> visitor.run(errand));
        return visitor;
    }

    private void visitAlone() {
        List<Visitor> dead =
                queue().stream().map(entry -> visitors.get(entry.value())).toList();
        Visitor visitor = arrive(random.nextInt(3) == 0 ? Visitor.Errand.ASK : Visitor.Errand.TRY);
        if (!time.runUntil(visitor::isAnswered, ANSWER)) {
            violations.add("Dead holder: " + visitor + " has no answer after " + ANSWER);
            return;
        }
        if (dead.stream().noneMatch(other -> other.maySeemAliveTo(visitor))) {
            takenFromTheDead += dead.isEmpty() ? 0 : 1;
            if (!visitor.foundFree()) {
                violations.add("Dead holder: " + visitor + " is told that the lock is held, but only "
                        + dead.stream().map(Visitor::obituary).toList() + " have keys");
            }
        }
        if (!time.runUntil(visitor::isGone, ANSWER)) {
            violations.add("E7: " + visitor + " has not left after " + ANSWER);
        }
    }

    private List<Entry> queue() {
        return leases.entries(LOCK + "/");
    }

    private long nanosUpTo(long millis) {
        return World.nanosUpTo(random, millis);
    }

    boolean isFaulty() {
        return faulty;
    }

    Trace trace() {
        return trace;
    }

    Preemptions preemptions() {
        return preemptions;
    }

    /** Checks a term that has begun. */
    void began(Visitor visitor, Term term) {
        trace.event(visitor, "HOLDS, token %d", term.token());
        if (checker.began(visitor.process(), term)) {
            if (term.token() <= largestToken) {
                violations.add("E1: " + term + " begins with time left after token " + largestToken);
            }
            largestToken = term.token();
            holder = visitor;
        }
    }

    /** Checks a term at this instant, and returns whether it is valid. */
    boolean holds(Visitor visitor, Term term) {
        if (!checker.isValid(visitor.process(), term)) {
            return false;
        }
        checker.foundValid(term);
        if (queue().stream().limit(1).noneMatch(entry -> entry.creation() == term.token())) {
            violations.add("E3: " + term + " has time left, but its key is not the first in the queue");
        }
        return true;
    }

    /** A visitor asks for the leader. Returns what checks the name that it is told. */
    Consumer<Optional<String>> asks(Visitor visitor) {
        Visitor before = holder;
        return told -> {
            trace.event(visitor, "is told of the leader %s", told);
            if (before != null && before.stillHolds() && !told.equals(Optional.of(before.toString()))) {
                violations.add("Living holder: " + visitor + " is told " + told + ", but " + before + " has the lock");
            }
        };
    }
}
