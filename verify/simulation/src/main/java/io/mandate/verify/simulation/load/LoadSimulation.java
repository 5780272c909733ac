package io.mandate.verify.simulation.load;

import io.mandate.election.Term;
import io.mandate.election.TermEnd;
import io.mandate.election.partition.Partition;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.time.VirtualExecutor;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import io.mandate.verify.simulation.lease.RecordsInKeys;
import io.mandate.verify.simulation.shared.Outcome;
import io.mandate.verify.simulation.shared.Preemptions;
import io.mandate.verify.simulation.shared.TermChecker;
import io.mandate.verify.simulation.shared.Trace;
import io.mandate.verify.simulation.shared.Violations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a partitioned workload on a store with a finite capacity ({@link ServiceQueue}). The members settle while
 * the store takes no time, and their <i>steady demand</i> is measured. From then on the store has 1.5 to 6 times that
 * capacity, but at least {@link LoadPlan#capacityMin}, and soon has an outage.
 *
 * <ul>
 *   <li>E11, recovery: after the outage, all partitions are owned again within twice the <i>time for the work</i>, plus
 *       the <i>fixed delays</i>. They are owned at the end, too.
 *   <li>E11, leases: no term is lost before the outage, or more than a TTL after it.
 *   <li>E9: see {@link TermChecker}.
 *   <li>Exception: see {@link Violations}.
 * </ul>
 *
 * <p>The work is {@link LoadPlan#recoveryUnits}, and, on a store that {@linkplain LoadPlan#leavesBacklog works off what
 * was sent in the outage}, the steady demand for leases of that time. It is done at the capacity that is left beside
 * the steady demand for leases. All other steady demand can wait, and so can histories.
 *
 * <p>The fixed delays pass on an idle store too: the timeout of a request that was sent in the outage, the back-off of
 * grants, the TTL of the leases before, the rebalance delay, and, without leases, the polls that stand for watches.
 */
public final class LoadSimulation {
    private static final String WORKLOAD = "orders";
    private static final Duration TTL = Duration.ofSeconds(2);
    private static final Duration REBALANCE_DELAY = Duration.ofMillis(500);

    /** The longest pause between two grants: half a TTL, and its jitter. */
    private static final Duration GRANT_BACKOFF = Duration.ofMillis(1_250);

    /** Without leases, a change of the members and then one of the plan are each seen after half a TTL at most. */
    private static final Duration WATCH_POLLS = TTL;

    /** Candidates poll once in five TTLs, all at about the same time at first. Only whole rounds give the mean. */
    private static final Duration POLL = TTL.multipliedBy(5);

    private static final Duration SETTLING_MAX = Duration.ofSeconds(30);

    private final SplittableRandom random;
    private final VirtualTime time = new VirtualTime();
    private final Trace trace;
    private final LoadPlan plan;
    private final SimulatedStore store;
    private final Violations violations;
    private final TermChecker checker;
    private final List<ServiceQueue> queues = new ArrayList<>();
    /** The term under which each partition is worked on. */
    private final @Nullable Term[] owners;

    private int owned;
    private long outageNanos = Long.MAX_VALUE;
    private long backNanos = Long.MAX_VALUE;
    private double headroom;
    private double usedOfAllowed;

    /** @param seed determines all events */
    public LoadSimulation(long seed) {
        this(seed, Trace.OFF);
    }

    /** @param trace receives a line for each event */
    public LoadSimulation(long seed, Consumer<String> trace) {
        this.random = new SplittableRandom(seed);
        this.trace = new Trace(time, trace);
        this.plan = LoadPlan.random(random);
        this.store = new SimulatedStore(time, random.nextLong());
        this.violations = new Violations(this.trace);
        Preemptions none = new Preemptions(random.split(), this.trace, TTL, Preemptions.Clocks.FORWARD, false);
        this.checker = new TermChecker(violations, none, term -> false);
        this.owners = new Term[plan.partitions()];
    }

    /**
     * The result of a run.
     *
     * @param headroom the capacity, as a multiple of the steady demand
     * @param usedOfAllowed the time of the recovery, as a fraction of what E11 allows; 0 if no partition was lost
     */
    public record Result(Outcome outcome, double headroom, double usedOfAllowed) {
        @Nullable
        String violation() {
            return outcome.violation();
        }
    }

    /** Runs all phases, or to the first violation. */
    public Result run() {
        violations.watch(this::simulate);
        return new Result(new Outcome(violations.all(), checker.terms(), 0, 0), headroom, usedOfAllowed);
    }

    private void simulate() {
        trace.event("all", "%s", plan);
        for (int i = 0; i < plan.members(); i++) {
            join("host-" + i);
        }
        if (!time.runUntil(this::allOwned, SETTLING_MAX)) {
            violations.add("Convergence: " + owned() + " after " + SETTLING_MAX + " on an idle store");
            return;
        }
        Duration work = limitCapacity();
        pass(Duration.ofNanos(random.nextLong(POLL.toNanos())));
        if (!violations.any()) {
            outage();
            recover(work);
        }
    }

    /** Measures the steady demand, sets the capacity by it, and returns the time for the work of a recovery. */
    private Duration limitCapacity() {
        time.runFor(POLL.dividedBy(2));
        queues.forEach(ServiceQueue::takeDemand);
        time.runFor(POLL);
        List<ServiceQueue.Demand> demands =
                queues.stream().map(ServiceQueue::takeDemand).toList();
        // All pools are of one size, which suits the busiest member.
        double steady =
                demands.stream().mapToDouble(ServiceQueue.Demand::all).max().orElseThrow() / POLL.toSeconds();
        double leases =
                demands.stream().mapToDouble(ServiceQueue.Demand::leases).max().orElseThrow() / POLL.toSeconds();
        headroom = Math.max(plan.headroom(), plan.capacityMin() / steady);
        double capacity = headroom * steady;
        queues.forEach(queue -> queue.capacity(capacity));
        trace.event("store", "serves %.1f units/s; steady demand %.1f, for leases %.1f", capacity, steady, leases);
        double backlog = plan.leavesBacklog() ? leases * plan.outage().toMillis() / 1e3 : 0;
        return Duration.ofNanos(
                (long) (1e9 * (plan.recoveryUnits(TTL) / queues.size() + backlog) / (capacity - leases)));
    }

    private void outage() {
        outageNanos = time.nanos();
        backNanos =
                outageNanos + trace.fault("store", "unavailable", plan.outage().toNanos());
        queues.forEach(queue -> queue.stop(plan.outage(), plan.refuses()));
        store.stallWatches(plan.outage());
        if (plan.keepsLeases()) {
            store.goAway(plan.outage());
        }
        time.runFor(plan.outage());
    }

    private void recover(Duration work) {
        Duration fixed = plan.queue()
                .timeout()
                .plus(GRANT_BACKOFF)
                .plus(TTL)
                .plus(REBALANCE_DELAY)
                .plus(plan.emulated() ? WATCH_POLLS : Duration.ZERO);
        Duration allowed = work.multipliedBy(2).plus(fixed);
        // A lease that the outage has cost may end only now.
        pass(TTL);
        boolean lost = !allOwned();
        if (!time.runUntil(() -> allOwned() || violations.any(), allowed.minus(TTL))) {
            violations.add(String.format(
                    Locale.ROOT,
                    "E11: %s %.1f s after the outage: twice the %.1f s for the work, and %.1f s of fixed delays",
                    owned(),
                    allowed.toMillis() / 1e3,
                    work.toMillis() / 1e3,
                    fixed.toMillis() / 1e3));
        }
        usedOfAllowed = lost ? (time.nanos() - backNanos) / (double) allowed.toNanos() : 0;
        trace.event("all", "%s, after %.0f %% of the time allowed", owned(), 100 * usedOfAllowed);
        // What has waited is done now, and must not cost a lease either.
        pass(POLL);
        if (!time.runUntil(() -> allOwned() || violations.any(), allowed)) {
            violations.add("E11: all partitions were owned again, but now " + owned());
        }
    }

    private void pass(Duration duration) {
        time.runUntil(violations::any, duration);
    }

    private boolean allOwned() {
        return owned == owners.length;
    }

    private String owned() {
        return owned + " of " + owners.length + " partitions are owned";
    }

    private void join(String name) {
        if (plan.pooled() || queues.isEmpty()) {
            queues.add(new ServiceQueue(time, plan.queue()));
        }
        VirtualScheduler process = new VirtualScheduler(time, name, random.nextDouble(0.995, 1.005));
        LeaseStore queued = queues.getLast().before(store.client(process), process);
        LeaseStore client = plan.emulated()
                ? process.emulatedLeases(new RecordsInKeys(queued, false), 0.01, random.nextLong())
                : queued;
        LeaseStore requests = trace.requests(process, client);
        long seed = random.nextLong();
        process.deliver(
                random.nextLong(REBALANCE_DELAY.toNanos() / 2),
                () -> process.workload(requests, WORKLOAD, plan.partitions(), seed)
                        .member(name)
                        .ttl(TTL)
                        .rebalanceDelay(REBALANCE_DELAY)
                        .historyLength(plan.historyLength())
                        .executor(new VirtualExecutor(process))
                        .joinAsync(partition -> work(process, partition)));
    }

    private CompletionStage<?> work(VirtualScheduler process, Partition partition) {
        Term term = partition.term();
        int index = partition.index();
        trace.event(process, "OWNS partition %d, token %d", index, term.token());
        if (checker.began(process, term)) {
            owned += owners[index] == null ? 1 : 0;
            owners[index] = term;
        }
        term.ended().thenAccept(why -> ended(term, why));
        return partition.drainRequested().exceptionally(lost -> null).thenRun(() -> {
            if (owners[index] == term) {
                owners[index] = null;
                owned--;
            }
        });
    }

    /** A lease that ends more than a TTL after the outage was granted or renewed after it. */
    private void ended(Term term, TermEnd why) {
        if (why == TermEnd.RESIGNED) {
            return;
        }
        if (time.nanos() < outageNanos) {
            violations.add("E11: " + term + " is lost under the steady demand: " + why);
        } else if (time.nanos() - backNanos > TTL.toNanos()) {
            violations.add("E11: " + term + " is lost again after the outage: " + why + "; " + owned());
        }
    }
}
