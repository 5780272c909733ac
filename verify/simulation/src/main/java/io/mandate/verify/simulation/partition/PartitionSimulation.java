package io.mandate.verify.simulation.partition;

import io.mandate.election.TermEnd;
import io.mandate.election.internal.partitions.plan.Plan;
import io.mandate.election.internal.partitions.plan.PlanMember;
import io.mandate.election.internal.partitions.plan.Planner;
import io.mandate.election.partition.PartitionAdmin;
import io.mandate.election.partition.PartitionedWorkload;
import io.mandate.election.store.Entry;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.StoreFaults;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import io.mandate.verify.simulation.guard.GuardedWrites;
import io.mandate.verify.simulation.lease.EarlyTakeOvers;
import io.mandate.verify.simulation.shared.Outcome;
import io.mandate.verify.simulation.shared.Preemptions;
import io.mandate.verify.simulation.shared.TermChecker;
import io.mandate.verify.simulation.shared.Trace;
import io.mandate.verify.simulation.shared.Violations;
import io.mandate.verify.simulation.shared.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a partitioned workload: members join, leave, die, pause and are drained, while the network and the store
 * fail, also in the middle of a task ({@link Preemptions}). Then all faults end, and within {@link #CONVERGENCE} each
 * partition must be owned as planned. Some seeds restart all members, one after another, before the first fault. At the
 * end all members leave, and the store must be empty.
 *
 * <p>The invariants are checked against the content of the store, and those of guards against the partitions'
 * resources:
 *
 * <ul>
 *   <li>E2: see {@link GuardedWrites}; the first partitions have a resource each.
 *   <li>E9: no two terms of a partition are valid at one instant: see {@link TermChecker}.
 *   <li>Exception: see {@link Violations}.
 *   <li>P1: while an owner has time left, its key is the first in the partition's queue. A term that begins with time
 *       left has a larger token than all before.
 *   <li>P2: see {@link PlanChecker}, after each event.
 *   <li>P3: when a term begins, the work of the term before has returned, or that term was lost, or its drain was
 *       overdue.
 *   <li>P4: each registration has a lease; after all faults have ended there is one lease for each member.
 *   <li>Convergence: the plan fits the living members, each partition is owned by the planned member, which alone works
 *       on it, and nothing moves any more.
 *   <li>Movement: a restart of all members, one after another, moves no partition more than twice if the members are
 *       equal and nothing else has happened to them.
 * </ul>
 *
 * <p>With {@link EarlyTakeOvers}, an owner that may be deposed need not have its key (P1) or have drained (P3), and its
 * overlaps (E9) are counted.
 */
public final class PartitionSimulation {
    static final String WORKLOAD = "orders";
    static final String MEMBERS = WORKLOAD + "/members/";
    static final String PLAN = WORKLOAD + "/assignment/plan";
    static final String SETTINGS = WORKLOAD + "/assignment/settings";
    static final Duration TTL = Duration.ofSeconds(1);
    static final Duration REBALANCE_DELAY = Duration.ofMillis(200);
    static final Duration DRAIN = Duration.ofMillis(600);

    /**
     * A member that lost its watches polls the members, then the queue, each within 5 s; then it settles and drains.
     */
    static final Duration CONVERGENCE = Duration.ofSeconds(12);

    private static final long MILLI = World.MILLI;
    /** Few resources: writes overtake each other more often than on many. */
    private static final int RESOURCES = 2;

    private static final int CHECKS_PER_WRITE = 2;
    private static final Duration FAULTY = Duration.ofSeconds(8);
    /** Longer than the longest fault, which may have begun just before. */
    private static final Duration HEALING = Duration.ofSeconds(4);

    private static final Duration JOINING = Duration.ofMillis(1_500);
    private static final Duration STEADY = Duration.ofSeconds(2);
    private static final Duration LEAVING = Duration.ofSeconds(20);
    private static final Duration STEP = Duration.ofMillis(50);
    private static final int PROCESSES_MAX = 20;

    /** One in so many seeds has many members and partitions, and costs as much as several others. */
    private static final int SEEDS_PER_LARGE = 8;

    private final SplittableRandom random;
    private final PlantedPartitionFault planted;
    private final VirtualTime time = new VirtualTime();
    private final Trace trace;
    private final SimulatedStore store;
    private final boolean large;
    private final int partitions;
    private final PlanChecker checker;
    private final PartitionAdmin operator;
    /** Whether members differ only in their names and nothing is pinned: then the plan guarantees the most. */
    private final boolean equalMembers;

    private final List<SimulatedMember> members = new ArrayList<>();
    private final Set<Long> tokens = new HashSet<>();
    private final long[] largestTokens;
    private final GuardedWrites writes;
    private final EarlyTakeOvers takeOvers;
    private final Violations violations;
    private final Preemptions preemptions;
    private final TermChecker terms;
    private final TreeMap<String, Long> fired = new TreeMap<>();
    private boolean calm = true;
    private int processes;
    private long acts;
    private long requests;
    private long convergedMillis;
    long worksThatFailed;

    /** @param seed determines all events */
    public PartitionSimulation(long seed, PlantedPartitionFault planted) {
        this(seed, planted, Trace.OFF);
    }

    /** @param trace receives a line for each event */
    public PartitionSimulation(long seed, PlantedPartitionFault planted, Consumer<String> trace) {
        this(seed, EarlyTakeOvers.Setting.OFF, planted, trace);
    }

    public PartitionSimulation(
            long seed, EarlyTakeOvers.Setting early, PlantedPartitionFault planted, Consumer<String> trace) {
        this.random = new SplittableRandom(seed);
        this.planted = planted;
        this.trace = new Trace(time, trace);
        this.store = new SimulatedStore(time, random.nextLong());
        this.takeOvers = new EarlyTakeOvers(early, seed, store, time, this.trace);
        this.large = random.nextInt(SEEDS_PER_LARGE) == 0;
        this.partitions = random.nextInt(1, large ? 41 : 13);
        this.largestTokens = new long[partitions];
        this.writes = new GuardedWrites(time, random.split(), CHECKS_PER_WRITE, planted.guard(), this::violated);
        this.violations = new Violations(this.trace);
        Preemptions.Clocks clocks = random.nextBoolean() ? Preemptions.Clocks.SUSPENDED : Preemptions.Clocks.FORWARD;
        this.preemptions = new Preemptions(random.split(), this.trace, TTL, clocks, true);
        this.terms = new TermChecker(violations, preemptions, term -> false, takeOvers);
        this.equalMembers = random.nextInt(8) == 0;
        VirtualScheduler console = new VirtualScheduler(time, "operator");
        this.checker = new PlanChecker(store, store.client(console), partitions);
        this.operator = PartitionedWorkload.admin(store.client(console), WORKLOAD);
    }

    /**
     * The result of a run.
     *
     * @param plans plans that were written
     * @param moves partitions that a plan took from an owner
     * @param acts steps of work that found time left in their term
     * @param writes results of the writes that followed such steps
     * @param requests requests of members to the store
     * @param convergedMillis virtual time from the last change until each partition was owned as planned
     * @param fired how often each kind of fault or change happened
     */
    public record Result(
            Outcome outcome,
            int plans,
            int moves,
            long acts,
            GuardedWrites.Counts writes,
            long requests,
            long convergedMillis,
            TreeMap<String, Long> fired) {
        @Nullable
        String violation() {
            return outcome.violation();
        }
    }

    /** Runs all phases, or to the first violation. */
    public Result run() {
        try (writes) {
            violations.watch(this::simulate);
        }
        fired.merge("work that failed", worksThatFailed, Long::sum);
        return new Result(
                new Outcome(
                        violations.all(),
                        tokens.size(),
                        preemptions.pauses(),
                        preemptions.jumps(),
                        takeOvers.counts(writes.counts())),
                checker.plans(),
                checker.moves(),
                acts,
                writes.counts(),
                requests,
                convergedMillis,
                fired);
    }

    private void simulate() {
        int count = random.nextInt(2, large ? 9 : 5);
        for (int i = 0; i < count; i++) {
            SimulatedMember.Traits traits = randomTraits(i);
            time.after(nanosUpTo(1_500), () -> join(traits));
        }
        if (equalMembers) {
            pass(JOINING, () -> false);
            converge("all members have joined");
            restartAll();
        }
        calm = false;
        StoreFaults faults = randomFaults();
        trace.event("store", "%s", faults);
        store.faults(faults);
        time.after(1_000 * MILLI, this::injectFault);
        if (takeOvers.isOn()) {
            time.after(1_500 * MILLI, this::injectConnectionFault);
        }
        preemptions.enable(random.nextInt(4) > 0);
        pass(FAULTY, () -> false);
        heal();
        converge("all faults have ended");
        steady();
        end();
    }

    /** Lets time pass until a condition holds or an invariant is violated, which is checked after each event. */
    private boolean pass(Duration bound, BooleanSupplier until) {
        long endNanos = time.nanos() + bound.toNanos();
        while (!violations.any() && time.nanos() < endNanos) {
            time.runUntil(this::isViolated, STEP);
            if (until.getAsBoolean()) {
                return true;
            }
        }
        return false;
    }

    private boolean isViolated() {
        checker.check().ifPresent(this::violated);
        return violations.any();
    }

    private void heal() {
        trace.event("all", "no more faults");
        calm = true;
        preemptions.enable(false);
        store.faults(StoreFaults.NONE);
        pass(HEALING, () -> false);
        operator.resume();
        if (living().isEmpty()) {
            join(randomTraits(0));
        }
    }

    private void converge(String since) {
        long beginNanos = time.nanos();
        boolean converged = pass(CONVERGENCE, () -> misplaced().isEmpty());
        convergedMillis = Math.max(convergedMillis, (time.nanos() - beginNanos) / MILLI);
        if (!converged) {
            violated("Convergence: " + CONVERGENCE + " after " + since + ", "
                    + misplaced().orElse("partitions had just moved"));
        }
    }

    private void steady() {
        long version = checker.planVersion();
        int begun = tokens.size();
        pass(STEADY, () -> false);
        if (!violations.any() && (version != checker.planVersion() || begun != tokens.size())) {
            violated("Convergence: every partition is owned as planned, but another plan or term has followed");
        }
    }

    private void restartAll() {
        checker.takeChanges();
        for (SimulatedMember member : living()) {
            member.leave();
            if (!pass(LEAVING, member::hasLeft)) {
                violated("E7: " + member + " has not left " + LEAVING + " after it was closed");
                return;
            }
            join(member.traits());
            converge(member + " is back");
        }
        int[] changes = checker.takeChanges();
        for (int partition = 0; partition < partitions; partition++) {
            if (changes[partition] > 2) {
                violated("Movement: a restart of all members moved partition " + partition + " " + changes[partition]
                        + " times");
            }
        }
        fired("restarts of all members");
    }

    private void end() {
        members.forEach(SimulatedMember::leave);
        boolean empty = pass(LEAVING, () -> members.stream().allMatch(SimulatedMember::hasLeft));
        pass(Duration.ofSeconds(2), () -> store.leases().isEmpty());
        List<Entry> left = store.entries(WORKLOAD + "/").stream()
                .filter(entry -> !entry.key().equals(PLAN) && !entry.key().equals(SETTINGS))
                .toList();
        if (!empty || !left.isEmpty() || !store.leases().isEmpty()) {
            violated("E7: all members were closed, but the store still has " + left + ", leases " + store.leases());
        }
    }

    /** What is not as planned, if anything. */
    private Optional<String> misplaced() {
        List<SimulatedMember> living = living();
        PlanChecker.PlanInput present = checker.now();
        Plan plan = checker.plan();
        List<String> names =
                present.members().members().stream().map(PlanMember::name).toList();
        if (!names.equals(living.stream().map(SimulatedMember::name).sorted().toList())) {
            return Optional.of("the registered members are " + names + ", but " + living + " are running");
        }
        if (present.paused() || !Planner.fits(plan, present.members())) {
            return Optional.of("the plan does not fit the members");
        }
        for (int partition = 0; partition < partitions; partition++) {
            String planned = plan.owner(partition).orElse("");
            List<String> working = workers(partition);
            String owner = store.entries(candidates(partition)).stream()
                    .findFirst()
                    .map(Entry::value)
                    .orElse("");
            if (!owner.equals(planned) || !working.equals(planned.isEmpty() ? List.of() : List.of(planned))) {
                return Optional.of("partition " + partition + ", planned for '" + planned + "', is owned by '" + owner
                        + "', and " + working + " work on it");
            }
        }
        int leases = store.leases().size();
        return leases == living.size()
                ? Optional.empty()
                : Optional.of("P4: " + living.size() + " members have " + leases + " leases");
    }

    private List<SimulatedMember> living() {
        return members.stream()
                .filter(member -> !member.isDead() && !member.hasLeft())
                .toList();
    }

    /** Without those that drain the partition. */
    private List<String> workers(int partition) {
        return living().stream()
                .filter(member -> {
                    SimulatedMember.Work work = member.works.get(partition);
                    return work != null && !work.draining;
                })
                .map(SimulatedMember::name)
                .toList();
    }

    private SimulatedMember.Traits randomTraits(int index) {
        int weight = equalMembers || random.nextInt(3) > 0 ? 1 : random.nextInt(1, 6);
        int capacity = equalMembers || random.nextInt(4) > 0 ? Integer.MAX_VALUE : random.nextInt(1, 20);
        String zone = equalMembers || random.nextBoolean() ? "" : "zone-" + random.nextInt(3);
        return new SimulatedMember.Traits("host-" + index, weight, capacity, zone);
    }

    private void join(SimulatedMember.Traits traits) {
        double bound = World.DRIFT_BOUND;
        // Members' sessions have the library's default drift bound, 1 %.
        double rate = random.nextDouble(1 - bound / 4, 1 + bound / 4);
        processes++;
        VirtualScheduler process = new VirtualScheduler(time, traits.name() + "#" + processes, rate);
        members.add(new SimulatedMember(this, traits, process, random.split()));
    }

    /** Each kind of fault is on or off, at a random rate: in the absence of some faults, others reach further. */
    private StoreFaults randomFaults() {
        StoreFaults faults = StoreFaults.NONE
                .withLatency(nanosUpTo(random.nextInt(3) == 0 ? 150 : 20))
                .withTimeout(nanosUpTo(1_500) + 200 * MILLI);
        faults = random.nextBoolean() ? faults.withSlow(random.nextDouble(0.1), nanosUpTo(1_000)) : faults;
        faults = random.nextBoolean() ? faults.withLost(random.nextDouble(0.06), random.nextDouble(0.06)) : faults;
        faults = random.nextBoolean()
                ? faults.withLate(random.nextDouble(0.03), random.nextDouble(), nanosUpTo(4_000))
                : faults;
        faults = random.nextBoolean() ? faults.withWatchCallsLost(random.nextDouble(0.5)) : faults;
        return random.nextBoolean() ? faults.withExpiryLate(nanosUpTo(500)) : faults;
    }

    private void injectFault() {
        if (calm) {
            return;
        }
        time.after(nanosUpTo(900), this::injectFault);
        if (members.isEmpty()) {
            return;
        }
        SimulatedMember member = members.get(random.nextInt(members.size()));
        switch (random.nextInt(14)) {
            case 0, 1 -> {
                fired("pauses");
                member.process().pause(trace.fault(member, "process paused", nanosUpTo(3_000)));
            }
            case 2 -> {
                fired("clocks set");
                member.process().setWallForward(trace.fault(member, "wall clock set forward", nanosUpTo(1_500)));
            }
            case 3, 4 -> {
                fired("network partitions");
                long nanos = trace.fault(member, "cut off from the store", nanosUpTo(3_000));
                member.connection().partition(Duration.ofNanos(nanos));
            }
            case 5 -> {
                fired("store away");
                store.goAway(Duration.ofNanos(trace.fault("store", "unavailable", nanosUpTo(2_000))));
            }
            case 6 -> {
                fired("watches stalled");
                store.stallWatches(Duration.ofNanos(trace.fault("store", "watches stall", nanosUpTo(3_000))));
            }
            case 7 -> {
                fired("watches lost");
                trace.event("store", "FAULT: watches lost");
                store.loseWatches();
            }
            case 8 -> kill(member);
            case 9 -> leave(member);
            case 10 -> joinOrReturn(member);
            case 11, 12 -> operate(member);
            default -> {
                // No fault this time.
            }
        }
    }

    private void injectConnectionFault() {
        List<SimulatedMember> living = living();
        if (!calm && !living.isEmpty()) {
            SimulatedMember member = living.get(random.nextInt(living.size()));
            takeOvers.injectFault(member.process(), () -> {
                kill(member);
                joinOrReturn(member);
            });
            time.after(nanosUpTo(1_200), this::injectConnectionFault);
        }
    }

    private void kill(SimulatedMember member) {
        // The rest of a task that is stopped would run after the death.
        if (!member.hasLeft() && !preemptions.holds(member.process()) && living().size() > 1) {
            fired("kills");
            member.kill();
        }
    }

    private void leave(SimulatedMember member) {
        if (!member.isDead() && !member.isLeaving() && living().size() > 1) {
            fired("leaves");
            member.leave();
        }
    }

    /** A member that has left or died comes back under its name; if it lives, a new one joins. */
    private void joinOrReturn(SimulatedMember member) {
        if (processes >= PROCESSES_MAX) {
            return;
        }
        boolean away = living().stream().noneMatch(living -> living.name().equals(member.name()));
        fired(away ? "returns" : "joins");
        join(away ? member.traits() : randomTraits(100 + processes));
    }

    private void operate(SimulatedMember member) {
        if (checker.planVersion() == 0 || member.isDead() || member.isLeaving()) {
            return;
        }
        int what = random.nextInt(7);
        if (equalMembers && what > 0) {
            return;
        }
        fired("operators");
        trace.event("operator", "request %d, about %s", what, member);
        switch (what) {
            case 0 -> {
                member.process().deliver(member.share()::drain);
                member.process().deliver(nanosUpTo(2_000), member.share()::undrain);
            }
            case 1 -> operator.drain(member.name());
            case 2 -> operator.undrain(member.name());
            case 3 -> operator.pin(random.nextInt(partitions), member.name());
            case 4 -> operator.unpin(random.nextInt(partitions));
            case 5 -> operator.pause();
            default -> operator.resume();
        }
    }

    private void fired(String what) {
        fired.merge(what, 1L, Long::sum);
    }

    private long nanosUpTo(long millis) {
        return random.nextLong(millis * MILLI + 1);
    }

    static String candidates(int partition) {
        return WORKLOAD + "/" + partition + "/";
    }

    PlantedPartitionFault planted() {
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

    EarlyTakeOvers takeOvers() {
        return takeOvers;
    }

    Preemptions preemptions() {
        return preemptions;
    }

    int partitions() {
        return partitions;
    }

    boolean isCalm() {
        return calm;
    }

    void countRequest() {
        requests++;
    }

    void countUnanswered() {
        fired("requests without an answer");
    }

    /** Checks a term whose work begins. */
    void began(SimulatedMember.Work work) {
        trace.event(work.member(), "OWNS partition %d, token %d", work.partition, work.term.token());
        long token = work.term.token();
        if (!tokens.add(token)) {
            violated("P1: a second term has the token of " + work);
        }
        if (!terms.began(work.member().process(), work.term) || isDeposed(work)) {
            return;
        }
        if (token < largestTokens[work.partition]) {
            violated("P1: " + work + " begins with time left after token " + largestTokens[work.partition]);
        }
        largestTokens[work.partition] = token;
        for (SimulatedMember member : members) {
            SimulatedMember.Work other = member.works.get(work.partition);
            if (other != null && !member.isDead() && !isDeposed(other)) {
                // The reason why a term ended is reported a little later.
                time.after(100 * MILLI, () -> requireLost(work, other));
            }
        }
    }

    private void requireLost(SimulatedMember.Work work, SimulatedMember.Work other) {
        if (other.term.ended().getNow(TermEnd.SUPERSEDED) == TermEnd.RESIGNED) {
            violated("P3: " + work + " began before " + other + " had returned, though that was neither lost nor "
                    + "overdue");
        }
    }

    /** Checks a step of work that found time left in its term. It may have been paused since it asked. */
    void acts(SimulatedMember.Work work, long askedNanos) {
        acts++;
        if ((askedNanos == time.nanos() || terms.isValid(work.member().process(), work.term)) && !isDeposed(work)) {
            terms.foundValid(work.term);
            requireFirst(work);
        }
        if (work.partition < RESOURCES) {
            writes.maybeWrite(work.member(), String.valueOf(work.partition), work.term);
        }
    }

    private boolean isDeposed(SimulatedMember.Work work) {
        return takeOvers.mayBeDeposed(work.member().process()) && !isFirst(work);
    }

    private boolean isFirst(SimulatedMember.Work work) {
        long token = work.term.token();
        return store.entries(candidates(work.partition)).stream()
                .findFirst()
                .map(entry -> entry.creation() == token)
                .orElse(false);
    }

    private void requireFirst(SimulatedMember.Work work) {
        if (!isFirst(work)) {
            violated("P1: " + work + " has time left, but its key is not the first in the queue");
        }
    }

    void violated(String what) {
        violations.add(what);
    }
}
