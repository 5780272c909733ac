package io.mandate.verify.simulation.election;

import static io.mandate.verify.simulation.shared.World.DRIFT_BOUND;
import static io.mandate.verify.simulation.shared.World.MILLI;
import static io.mandate.verify.simulation.shared.World.TTL;

import io.mandate.election.Term;
import io.mandate.election.store.Entry;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.StoreFaults;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import io.mandate.verify.simulation.guard.GuardedWrites;
import io.mandate.verify.simulation.lease.EarlyTakeOvers;
import io.mandate.verify.simulation.lease.SimulatedLeases;
import io.mandate.verify.simulation.shared.Outcome;
import io.mandate.verify.simulation.shared.Preemptions;
import io.mandate.verify.simulation.shared.TermChecker;
import io.mandate.verify.simulation.shared.Trace;
import io.mandate.verify.simulation.shared.Violations;
import io.mandate.verify.simulation.shared.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Simulates elections: a few hosts campaign in each of them again and again, while processes, clocks, the network and
 * the store fail, also in the middle of a task ({@link Preemptions}). Then all faults end and there must be leaders
 * again and again. At the end all hosts leave, and the store must be empty.
 *
 * <p>The invariants are checked against the content of the store at each event that could violate them:
 *
 * <ul>
 *   <li>E1: tokens grow, no two terms have the same, and the key of a new term is the first in the election's queue.
 *   <li>E2: the guard of the resource accepts tokens in order, loses no write and applies each operation once: see
 *       {@link GuardedWrites}.
 *   <li>E3: while a term has time left, its key is in the store, unless an operator deleted it.
 *   <li>E4: a term whose deadline has passed is over as soon as its process runs.
 *   <li>E6: no callback runs on the loop; each term's begin and end are reported once and in order.
 *   <li>E7: while work runs in a term that is not over, its key is in the store, even after a request to resign.
 *   <li>E8: a candidate that lost its term campaigns again by itself: after all faults have ended there are leaders.
 *   <li>E9: no two terms of an election are valid at one instant: see {@link TermChecker}.
 *   <li>Exception: see {@link Violations}.
 * </ul>
 *
 * <p>With {@link EarlyTakeOvers}, a holder that may be deposed need not have its key (E1, E3, E7), and its overlaps
 * (E9) are counted.
 */
public final class ElectionSimulation {
    /** Gives about fifteen writes for each seed. */
    private static final int CHECKS_PER_WRITE = 8;

    private static final Duration FAULTY = Duration.ofSeconds(10);
    /** At most: few violations are found without faults, so this phase ends when some host must have led twice. */
    private static final Duration HEALED = Duration.ofSeconds(60);

    /** Longer than any pause or cut-off, and the timeout of a request after it. */
    private static final Duration SETTLING = Duration.ofSeconds(6);

    private static final Duration LEAVING = Duration.ofSeconds(30);

    /** Tokens are unique within an election only. */
    private record Key(String election, long token) {}

    private final SplittableRandom random;
    private final PlantedElectionFault planted;
    private final VirtualTime time = new VirtualTime();
    private final Trace trace;
    private final SimulatedStore store;
    private final SimulatedLeases leases;
    private final List<SimulatedHost> hosts = new ArrayList<>();
    private final List<String> elections;
    private final Map<String, Set<Long>> tokens = new HashMap<>();
    private final Set<Key> deletedByOperator = new HashSet<>();
    private final Violations violations;
    private final Preemptions preemptions;
    private final TermChecker checker;
    private final GuardedWrites writes;
    private final EarlyTakeOvers takeOvers;
    /**
     * A machine that is suspended while its wall clock is set back by the same time can notice neither. No invariant
     * covers both, so a seed has one or the other.
     */
    private final boolean suspends;

    private boolean faulty = true;
    private int processes;
    private long acts;

    /** @param seed determines all events */
    public ElectionSimulation(long seed, SimulatedLeases.Kind leases, PlantedElectionFault planted) {
        this(seed, leases, planted, Trace.OFF);
    }

    /** On a store with leases, without a planted fault. */
    public ElectionSimulation(long seed) {
        this(seed, SimulatedLeases.Kind.STORE, PlantedElectionFault.NONE);
    }

    /** @param trace receives a line for each event */
    public ElectionSimulation(
            long seed, SimulatedLeases.Kind leases, PlantedElectionFault planted, Consumer<String> trace) {
        this(seed, leases, EarlyTakeOvers.Setting.OFF, planted, trace);
    }

    public ElectionSimulation(
            long seed,
            SimulatedLeases.Kind leases,
            EarlyTakeOvers.Setting early,
            PlantedElectionFault planted,
            Consumer<String> trace) {
        this.random = new SplittableRandom(seed);
        this.planted = planted;
        this.trace = new Trace(time, trace);
        this.suspends = random.nextBoolean();
        this.store = new SimulatedStore(time, random.nextLong());
        this.takeOvers = new EarlyTakeOvers(early, seed, store, time, this.trace);
        this.leases = leases.in(store, time, planted.leases());
        this.writes = new GuardedWrites(time, random.split(), CHECKS_PER_WRITE, planted.guard(), this::violated);
        this.elections =
                IntStream.range(0, randomElections()).mapToObj(i -> "job-" + i).toList();
        this.violations = new Violations(this.trace);
        Preemptions.Clocks clocks = suspends ? Preemptions.Clocks.SUSPENDED : Preemptions.Clocks.SET_BACK;
        this.preemptions =
                new Preemptions(random.split(), this.trace, TTL, clocks, leases == SimulatedLeases.Kind.STORE);
        this.checker = new TermChecker(violations, preemptions, this::isDeletedByOperator, takeOvers);
    }

    /** Each costs as much as the first, so most seeds have few. */
    private int randomElections() {
        return random.nextInt(64) == 0 ? random.nextInt(4, 17) : random.nextInt(3) == 0 ? random.nextInt(2, 4) : 1;
    }

    /**
     * The result of a run.
     *
     * @param acts steps of work that found time left in their term
     * @param writes results of the writes that followed such steps
     */
    public record Result(Outcome outcome, long acts, GuardedWrites.Counts writes) {
        @Nullable
        String violation() {
            return outcome.violation();
        }
    }

    /** Runs all phases. */
    public Result run() {
        try (writes) {
            violations.watch(this::simulate);
        }
        Outcome outcome = new Outcome(
                violations.all(),
                checker.terms(),
                preemptions.pauses(),
                preemptions.jumps(),
                takeOvers.counts(writes.counts()));
        return new Result(outcome, acts, writes.counts());
    }

    private void simulate() {
        StoreFaults faults = World.randomFaults(random);
        trace.event("store", "%s", faults);
        store.faults(faults);
        int count = random.nextInt(2, 5);
        for (int i = 0; i < count; i++) {
            startHost();
        }
        time.after(nanosUpTo(1_000), this::injectFault);
        if (takeOvers.isOn()) {
            time.after(1_500 * MILLI, this::injectConnectionFault);
        }
        preemptions.enable(random.nextInt(4) > 0);
        time.runFor(FAULTY);
        trace.event("all", "no more faults");
        faulty = false;
        preemptions.enable(false);
        store.faults(StoreFaults.NONE);
        if (takeOvers.isOn()) {
            time.runFor(SETTLING);
            hosts.forEach(host -> takeOvers.resetHarmlessly(host.process()));
        }
        awaitLeaders();
        leave();
    }

    private void startHost() {
        double rate = random.nextDouble(1 - DRIFT_BOUND, 1 + DRIFT_BOUND);
        VirtualScheduler process = new VirtualScheduler(time, "host-" + processes++, rate);
        SimulatedHost host = new SimulatedHost(this, process, random.split());
        hosts.add(host);
        trace.event(host, "starts, clock rate %.3f", rate);
        time.after(nanosUpTo(2_000), host::join);
    }

    private void awaitLeaders() {
        // One more than there are hosts: one of them has campaigned again after its term.
        int termsEnough = hosts.size() + 1;
        int[] before =
                elections.stream().mapToInt(election -> tokens(election).size()).toArray();
        long endNanos = time.nanos() + HEALED.toNanos();
        for (int i = 0; i < before.length; i++) {
            Set<Long> begun = tokens(elections.get(i));
            int size = before[i] + termsEnough;
            if (!time.runUntil(() -> begun.size() >= size, Duration.ofNanos(endNanos - time.nanos()))) {
                violated("E8: only " + (begun.size() - before[i]) + " terms of " + elections.get(i)
                        + " have begun in the " + HEALED + " since all faults ended");
            }
        }
    }

    private void leave() {
        trace.event("all", "leave");
        hosts.forEach(SimulatedHost::leave);
        time.runFor(LEAVING);
        hosts.forEach(host -> host.candidates().forEach(SimulatedCandidate::checkLeft));
        leases.awaitExpiry(elections.stream().map(election -> election + "/").toList());
        List<Entry> left = entries();
        if (!left.isEmpty() || !store.leases().isEmpty()) {
            violated("E7: all hosts have left, but the store still has " + left + ", leases " + store.leases());
        }
    }

    private List<Entry> entries() {
        return elections.stream()
                .flatMap(election -> leases.entries(election + "/").stream())
                .toList();
    }

    private Set<Long> tokens(String election) {
        return tokens.computeIfAbsent(election, first -> new HashSet<>());
    }

    private void injectFault() {
        if (!faulty) {
            return;
        }
        SimulatedHost host = hosts.get(random.nextInt(hosts.size()));
        switch (random.nextInt(14)) {
            case 0, 1 -> host.process().pause(trace.fault(host, "process paused", nanosUpTo(3_000)));
            case 2 -> {
                if (suspends) {
                    host.process().suspend(trace.fault(host, "machine suspended", nanosUpTo(3_000)));
                }
            }
            case 3 -> host.process().setWallForward(trace.fault(host, "wall clock set forward", nanosUpTo(1_500)));
            case 4 -> {
                if (!suspends) {
                    host.process().setWallBack(trace.fault(host, "wall clock set back", nanosUpTo(3_000)));
                }
            }
            case 5, 6 ->
                host.connection()
                        .partition(Duration.ofNanos(trace.fault(host, "cut off from the store", nanosUpTo(3_000))));
            case 7 -> store.goAway(Duration.ofNanos(trace.fault("store", "unavailable", nanosUpTo(2_500))));
            case 8 -> store.stallWatches(Duration.ofNanos(trace.fault("store", "watches stall", nanosUpTo(5_000))));
            case 9 -> {
                trace.event("store", "FAULT: watches lost");
                store.loseWatches();
            }
            case 10 -> revoke();
            case 11 -> delete();
            case 12 -> host.resign(random.nextInt(elections.size()));
            default -> {
                // No fault this time.
            }
        }
        time.after(nanosUpTo(1_200), this::injectFault);
    }

    private void injectConnectionFault() {
        if (faulty) {
            SimulatedHost host = hosts.get(random.nextInt(hosts.size()));
            takeOvers.injectFault(host.process(), () -> killAndReplace(host));
            time.after(nanosUpTo(1_200), this::injectConnectionFault);
        }
    }

    private void killAndReplace(SimulatedHost host) {
        // The rest of a task that is stopped would run after the death.
        if (!preemptions.holds(host.process())) {
            trace.event(host, "FAULT: killed");
            host.process().kill();
            takeOvers.killed(host.process());
            hosts.remove(host);
            startHost();
        }
    }

    private void revoke() {
        List<Entry> entries = entries();
        if (!entries.isEmpty() && random.nextInt(3) == 0) {
            long lease = entries.get(random.nextInt(entries.size())).leaseId();
            entries.stream()
                    .filter(entry -> entry.leaseId() == lease)
                    .forEach(entry -> deletedByOperator.add(keyOf(entry)));
            trace.event("operator", "revokes lease=%d", lease);
            leases.revoke(lease);
        }
    }

    private void delete() {
        List<Entry> entries = entries();
        if (!entries.isEmpty() && random.nextInt(3) == 0) {
            Entry entry = entries.get(random.nextInt(entries.size()));
            deletedByOperator.add(keyOf(entry));
            trace.event("operator", "deletes the key of %s, token %d", entry.value(), entry.creation());
            leases.delete(entry);
        }
    }

    private static Key keyOf(Entry entry) {
        return new Key(entry.key().substring(0, entry.key().indexOf('/')), entry.creation());
    }

    private boolean isDeletedByOperator(Term term) {
        return deletedByOperator.contains(new Key(term.election(), term.token()));
    }

    private long nanosUpTo(long millis) {
        return World.nanosUpTo(random, millis);
    }

    /** Long terms meet more faults; without faults, short ones show sooner that all go on. */
    long workMillisMax() {
        return faulty ? 3_000 : 300;
    }

    /** The leaders of all elections together do as many steps as that of a single one. */
    long stepMillisMax() {
        return Math.min(300, 60L * elections.size());
    }

    /** Histories decide nothing, so one is enough. */
    int historyLength(String election) {
        return election.equals(elections.getFirst()) ? 4 : 0;
    }

    List<String> elections() {
        return elections;
    }

    EarlyTakeOvers takeOvers() {
        return takeOvers;
    }

    Preemptions preemptions() {
        return preemptions;
    }

    PlantedElectionFault planted() {
        return planted;
    }

    Trace trace() {
        return trace;
    }

    VirtualTime time() {
        return time;
    }

    SimulatedStore store() {
        return store;
    }

    SimulatedLeases leases() {
        return leases;
    }

    /** Checks a term that has begun on a host. */
    void began(VirtualScheduler host, Term term) {
        long token = term.token();
        trace.event(host, "LEADS %s, token %d", term.election(), token);
        if (!tokens(term.election()).add(token)) {
            violated("E1: a second term, of " + host + ", has token " + token);
        }
        boolean first = leases.entries(term.election() + "/").stream()
                .findFirst()
                .map(entry -> entry.creation() == token)
                .orElse(false);
        if (!checker.began(host, term) || isDeletedByOperator(term)) {
            return;
        }
        if (first && token < Collections.max(tokens(term.election()))) {
            violated("E1: " + term + " begins after a term with a larger token");
        } else if (!first && !takeOvers.mayBeDeposed(host)) {
            violated("E1: " + term + " begins, but its key is not the first in the queue");
        }
    }

    /**
     * Checks a step of work that a host does because its term had time left.
     *
     * @param askedNanos when the work asked the term. If it was paused since, the answer may be out of date: only the
     *     guard helps then
     */
    void acts(VirtualScheduler host, Term term, long askedNanos) {
        acts++;
        if ((askedNanos == time.nanos() || checker.isValid(host, term)) && !takeOvers.mayBeDeposed(host)) {
            checker.foundValid(term);
            boolean there =
                    leases.entries(term.election() + "/").stream().anyMatch(entry -> entry.creation() == term.token());
            if (!there && !isDeletedByOperator(term)) {
                String invariant = term.resignRequested().isDone()
                                && !term.resignRequested().isCompletedExceptionally()
                        ? "E7: "
                        : "E3: ";
                violated(invariant + host + " works in " + term + ", whose key is no longer in the store");
            }
        }
        // One resource: writes overtake each other more often than on many.
        if (term.election().equals(elections.getFirst())) {
            writes.maybeWrite(host, term.election(), term);
        }
    }

    void violated(String what) {
        violations.add(what);
    }
}
