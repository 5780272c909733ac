package io.mandate.verify.simulation.schedule;

import io.mandate.election.Election;
import io.mandate.election.Jobs;
import io.mandate.election.Term;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.StoreFaults;
import io.mandate.testkit.time.VirtualExecutor;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import io.mandate.verify.simulation.lease.PlantedLeaseFault;
import io.mandate.verify.simulation.lease.SimulatedLeases;
import io.mandate.verify.simulation.shared.Outcome;
import io.mandate.verify.simulation.shared.Trace;
import io.mandate.verify.simulation.shared.Violations;
import io.mandate.verify.simulation.shared.World;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Simulates jobs on up to three instances of an application, during the minutes in which the clocks of a zone go
 * forward or back. Instances are restarted with other sets of jobs, resign, die and stand still. Their wall clocks are
 * set, the store fails, an operator pauses jobs, and runs fail, take long or never return. Then the faults end, and
 * each job has a living instance. One seed in four has only orderly restarts, and the default settings.
 *
 * <ul>
 *   <li>J1: a slot runs once; if the policy repeats slots, at most as often as the bound allows.
 *   <li>J2: each slot runs, or the log says why not.
 *   <li>J3: nothing but a slot runs: a time of day once on both days, an interval throughout.
 *   <li>J4: a job overlaps itself only if the earlier run is on another instance, and its term is over.
 *   <li>J5: without faults no slot is skipped, whatever jobs the leader has and however instances are restarted.
 *   <li>J6: a paused job does not run.
 *   <li>Exception: see {@link Violations}.
 * </ul>
 */
public final class ScheduleSimulation {
    private static final String ELECTION = "shop";
    private static final Instant SPRING = Instant.parse("2026-03-29T01:00:00Z");
    private static final Instant AUTUMN = Instant.parse("2026-10-25T01:00:00Z");
    private static final Pattern OF_JOB =
            Pattern.compile("(\\S+) election=\\S+ schedule=(\\S+) (?:slots=\\d+ first=(\\S+) last=(\\S+))?.*");

    // Seconds from the change of the clocks.
    private static final long START = -50;
    private static final long FAULTS_END = 30;
    /** A dead key lasts for five TTLs, and the shutdown of a stuck instance as long. */
    private static final long CALM = 70;

    private static final long END = 140;
    /** How long a slot may wait for a hand-over, and a clock may be wrong. */
    private static final long UNJUDGED = 40;

    private static final long CLOCK_ERROR_MAX = 10;
    private static final long SECOND = 1_000_000_000;

    /** One process. */
    private record Instance(VirtualScheduler process, Election election, List<SimulatedJob> jobs) {}

    private final SplittableRandom random;
    private final VirtualTime time = new VirtualTime();
    private final Trace trace;
    private final Violations violations;
    private final SimulatedStore store;
    private final SimulatedLeases leases;
    private final Instant change;
    private final boolean orderly;
    /** Whether all instances have all jobs. Only then may a run be stuck for good: it blocks hand-overs to others. */
    private final boolean uniform;

    private final boolean weighted;
    private final boolean spreading;
    private final Map<String, SimulatedJob> jobs = new LinkedHashMap<>();
    private final List<Instance> instances = new ArrayList<>();
    private final Map<String, VirtualScheduler> processes = new HashMap<>();
    private final Set<VirtualScheduler> withWrongClock = new HashSet<>();
    private final Set<Term> terms = new HashSet<>();
    private final Jobs operator;
    private boolean stalling;
    private boolean steering;
    private int skips;
    private int handOverRequests;

    /** @param seed determines all events */
    public ScheduleSimulation(long seed) {
        this(seed, Trace.OFF);
    }

    /** @param trace receives a line for each event */
    public ScheduleSimulation(long seed, Consumer<String> trace) {
        this.random = new SplittableRandom(seed);
        this.trace = new Trace(time, trace);
        this.violations = new Violations(this.trace, this::logged);
        this.store = new SimulatedStore(time, random.nextLong());
        this.leases = (random.nextInt(8) == 0 ? SimulatedLeases.Kind.HOSTS : SimulatedLeases.Kind.STORE)
                .in(store, time, PlantedLeaseFault.NONE);
        this.change = random.nextBoolean() ? SPRING : AUTUMN;
        this.orderly = random.nextInt(4) == 0;
        this.uniform = random.nextInt(3) == 0;
        this.weighted = random.nextBoolean();
        this.spreading = !uniform && random.nextInt(6) == 0;
        SimulatedJob.Kind[] kinds = SimulatedJob.Kind.values();
        for (SimulatedJob.Kind kind : List.of(
                kinds[random.nextInt(2)],
                kinds[random.nextInt(kinds.length)],
                kinds[random.nextInt(2, kinds.length)])) {
            jobs.put(kind.name(), new SimulatedJob(kind, this, random, orderly));
        }
        this.operator = join(process("operator"), 0).jobs();
    }

    /**
     * The result of a run.
     *
     * @param handOverRequests how often an instance requested a hand-over, at most once in a minute for each job
     */
    public record Result(Outcome outcome, int runs, int skips, int handOverRequests) {
        @Nullable
        String violation() {
            return outcome.violation();
        }
    }

    public Result run() {
        violations.watch(this::simulate);
        Thread.interrupted(); // by the end of a term, while a run took its time
        int runs = jobs.values().stream().mapToInt(SimulatedJob::runs).sum();
        return new Result(new Outcome(violations.all(), terms.size(), 0, 0), runs, skips, handOverRequests);
    }

    private void simulate() {
        trace.event(
                "all",
                "%s, orderly %s, uniform %s, weighted %s, spreading %s",
                change,
                orderly,
                uniform,
                weighted,
                spreading);
        int count = random.nextInt(1, 4);
        for (int i = 0; i < count; i++) {
            instances.add(start(i));
        }
        // By then the store has every job.
        at(START + 5, () -> {
            store.faults(orderly || random.nextBoolean() ? StoreFaults.NONE : World.randomFaults(random));
            disturb();
        });
        at(FAULTS_END, () -> store.faults(StoreFaults.NONE));
        at(END, () -> jobs.values().forEach(job -> job.check(START + 1, orderly ? START : CALM, END - UNJUDGED)));
        time.runUntil((END - START) * SECOND);
    }

    private void at(long second, Runnable event) {
        time.after((second - START) * SECOND - time.nanos(), event);
    }

    private long now() {
        return START + time.nanos() / SECOND;
    }

    private long nanosUpTo(long seconds) {
        return random.nextLong(seconds * SECOND);
    }

    private VirtualScheduler process(String name) {
        VirtualScheduler process = new VirtualScheduler(time, name);
        Instant shown = process.now().wallTime().minusNanos(time.nanos());
        process.setWallForward(Duration.between(shown, instantOf(START)).toNanos());
        processes.put(name, process);
        return process;
    }

    private Election join(VirtualScheduler process, int weight) {
        LeaseStore connection = leases.client(store.client(process), process, World.DRIFT_BOUND, random.nextLong());
        return process.election(trace.requests(process, connection), random.nextLong())
                .name(ELECTION)
                .candidate(process.toString())
                .weight(weight)
                .priority(random.nextInt(4) == 0 ? 1 : 0)
                .historyLength(0)
                .drainTimeout(Duration.ofSeconds(10))
                .executor(new VirtualExecutor(process, World.MILLI, random.split()))
                .join();
    }

    /** A version with some of the jobs, and with all that no instance in another place has. */
    private Instance start(int place) {
        List<SimulatedJob> own = jobs.values().stream()
                .filter(job -> uniform
                        || random.nextBoolean()
                        || IntStream.range(0, instances.size())
                                .noneMatch(
                                        i -> i != place && instances.get(i).jobs.contains(job)))
                .toList();
        boolean spread = spreading && random.nextBoolean();
        VirtualScheduler process = process("host-" + processes.size());
        Election election = join(process, weighted && !spread ? own.size() : 0);
        trace.event(process, "starts with %s%s", own, spread ? ", spread" : "");
        election.runInEveryTerm(terms::add);
        own.forEach(job -> job.describe(election).spread(spread).start((term, slot) -> work(job, process, term, slot)));
        return new Instance(process, election, own);
    }

    private void work(SimulatedJob job, VirtualScheduler process, Term term, Instant slot) throws IOException {
        trace.event(process, "RUNS %s for %s in term %d", job, slot, term.token());
        job.began(term, slot);
        if (orderly || now() >= FAULTS_END) {
            return;
        }
        // Only one run takes time at once, because a second one would have to return first.
        if (!stalling && random.nextInt(8) == 0) {
            stalling = true;
            boolean forGood = uniform && job.canBeStuckForGood() && random.nextBoolean();
            long nanos = trace.fault(
                    process,
                    job + " takes its time",
                    forGood ? (END - START) * SECOND + 1 - time.nanos() : nanosUpTo(20));
            job.takesTime(term, forGood, () -> process.stallHere(nanos));
            stalling = false;
        } else if (random.nextInt(8) == 0) {
            throw new IOException("the work fails");
        }
    }

    private void disturb() {
        if (now() >= FAULTS_END) {
            return;
        }
        int place = random.nextInt(instances.size());
        Instance instance = instances.get(place);
        VirtualScheduler process = instance.process;
        switch (random.nextInt(orderly ? 3 : 9)) {
            case 0, 1 -> replace(place, false);
            case 2 -> process.deliver(instance.election::resign);
            case 3, 4 -> replace(place, true);
            case 5 -> process.pause(trace.fault(process, "process paused", nanosUpTo(12)));
            case 6 -> store.goAway(Duration.ofNanos(trace.fault("store", "unavailable", nanosUpTo(12))));
            case 7 -> {
                if (withWrongClock.add(process)) {
                    process.setWallForward(trace.fault(
                            process, "wall clock set", nanosUpTo(2 * CLOCK_ERROR_MAX) - CLOCK_ERROR_MAX * SECOND));
                }
            }
            default -> pauseAJob();
        }
        time.after(5 * SECOND + nanosUpTo(15), this::disturb);
    }

    /** The next version starts before the next disturbance. */
    private void replace(int place, boolean killed) {
        Instance old = instances.get(place);
        trace.event(old.process, killed ? "FAULT: killed" : "shuts down");
        if (killed) {
            kill(old.process);
        } else {
            old.process.deliver(old.election::closeAsync);
            // As the shutdown hook gives up.
            time.after(25 * SECOND, () -> kill(old.process));
        }
        time.after(nanosUpTo(5), () -> instances.set(place, start(place)));
    }

    private void kill(VirtualScheduler process) {
        process.kill();
        jobs.values().forEach(job -> job.killed(process.toString()));
    }

    private void pauseAJob() {
        if (steering) {
            return;
        }
        steering = true;
        SimulatedJob job = List.copyOf(jobs.values()).get(random.nextInt(jobs.size()));
        trace.event("operator", "pauses %s", job);
        operator.pause(job.toString()).whenComplete((paused, failure) -> {
            job.pausedSince(failure == null ? now() + CLOCK_ERROR_MAX + 1 : Long.MAX_VALUE);
            time.after(Math.min(10 * SECOND + nanosUpTo(30), (FAULTS_END + 10 - now()) * SECOND), () -> resume(job));
        });
    }

    /** A pause also skips what was overdue, and is logged below the level that the simulation reads. */
    private void resume(SimulatedJob job) {
        job.pausedSince(Long.MAX_VALUE);
        operator.resume(job.toString()).whenComplete((resumed, failure) -> {
            trace.event("operator", "has resumed %s: %s", job, failure == null);
            job.excuse(START, now() + CLOCK_ERROR_MAX);
            if (failure != null) {
                time.after(SECOND, () -> resume(job));
            }
        });
    }

    private void logged(String format, Supplier<String> line) {
        handOverRequests += format.startsWith("schedule-asks-for-turn") ? 1 : 0;
        if (!format.startsWith("schedule-skipped") && !format.startsWith("scheduled-run-stuck")) {
            return;
        }
        Matcher fields = OF_JOB.matcher(line.get());
        SimulatedJob job = Objects.requireNonNull(fields.matches() ? jobs.get(fields.group(2)) : null, line);
        if (fields.group(3) == null) {
            job.loggedAsStuck();
        } else {
            skips++;
            job.excuse(secondOf(Instant.parse(fields.group(3))), secondOf(Instant.parse(fields.group(4))));
        }
    }

    boolean isSpring() {
        return change.equals(SPRING);
    }

    long secondOf(Instant instant) {
        return instant.getEpochSecond() - change.getEpochSecond();
    }

    Instant instantOf(long second) {
        return change.plusSeconds(second);
    }

    Violations violations() {
        return violations;
    }
}
