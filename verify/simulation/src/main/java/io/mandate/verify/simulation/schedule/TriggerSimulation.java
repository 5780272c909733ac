package io.mandate.verify.simulation.schedule;

import io.mandate.election.Election;
import io.mandate.election.JobStatus;
import io.mandate.election.MissedRuns;
import io.mandate.election.Schedule;
import io.mandate.election.spi.FrameworkJobs;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.time.VirtualExecutor;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import io.mandate.verify.simulation.schedule.SimulatedTrigger.Kind;
import io.mandate.verify.simulation.shared.Outcome;
import io.mandate.verify.simulation.shared.Trace;
import io.mandate.verify.simulation.shared.Violations;
import io.mandate.verify.simulation.shared.World;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Simulates jobs that keep a framework's triggers. A seed has one of three {@link Trouble}s. These invariants hold:
 *
 * <ul>
 *   <li><b>Twice</b>: no slot begins twice, and a one-time task runs at most once in a process.
 *   <li><b>Overlap</b>: an instance has one run of a job at a time.
 *   <li><b>Paused</b>: no slot within an operator's pause runs, even if the job later gets a schedule that catches up.
 *   <li><b>Progress</b>: when all is calm, each periodic job runs.
 *   <li><b>J10</b>: the only instance is never interrupted, and each of its runs is recorded as a success.
 *   <li><b>Rhythm</b>: deployments lose no cron slot, and change no distance between runs.
 * </ul>
 */
public final class TriggerSimulation {
    private static final long SECOND = 1_000 * World.MILLI;
    private static final long TROUBLE_SECONDS = 400;
    private static final long CALM_SECONDS = 150;

    private enum Trouble {
        /** One instance freezes and loses its store, also in long runs. */
        ALONE,
        /** Instances come and go in order. */
        DEPLOYMENTS,
        /** All of that, and crashes and pauses too. */
        ANY
    }

    private record Instance(VirtualScheduler process, Election election) {}

    private final SplittableRandom random;
    private final VirtualTime time = new VirtualTime();
    private final Trace trace;
    private final Violations violations;
    private final SimulatedStore store;
    private final Trouble trouble;
    private final Instance operator;
    private final List<Instance> instances = new ArrayList<>();
    private final Map<String, Long> counts = new TreeMap<>();
    private final Map<Kind, List<Instant>> slots = new EnumMap<>(Kind.class);
    private final Set<String> running = new HashSet<>();
    private final Map<Instant, Instant> pauses = new HashMap<>();
    private boolean isPausing;

    public TriggerSimulation(long seed, Consumer<String> trace) {
        this.random = new SplittableRandom(seed);
        this.trace = new Trace(time, trace);
        this.violations = new Violations(this.trace);
        this.store = new SimulatedStore(time, random.nextLong());
        this.trouble = Trouble.values()[Math.floorMod(seed, 3)];
        this.operator = join();
    }

    public Outcome run() {
        violations.watch(() -> {
            start();
            time.after(5 * SECOND, this::disturb);
            time.runUntil((TROUBLE_SECONDS + CALM_SECONDS) * SECOND);
            Stream.of(Kind.CRON, Kind.RATE, Kind.DELAY).forEach(this::judge);
            changeForm();
            judgePauses();
        });
        Thread.interrupted(); // by a successor, while a run took its time
        return new Outcome(violations.all(), 0, 0, 0, counts);
    }

    private Instance join() {
        VirtualScheduler process = new VirtualScheduler(time, "host-" + count("processes"));
        return new Instance(
                process,
                process.election(store.client(process), random.nextLong())
                        .name("shop")
                        .candidate("same-name")
                        .executor(new VirtualExecutor(process, World.MILLI, random.split()))
                        .join());
    }

    private void start() {
        Instance instance = join();
        instances.add(instance);
        trace.event(instance.process, "starts");
        for (Kind kind : Kind.values()) {
            SimulatedTrigger trigger = new SimulatedTrigger(kind, this::now);
            instance.election
                    .schedule(FrameworkJobs.schedule(trigger))
                    .name(kind.name())
                    .startRuns(run -> {
                        if (kind == Kind.ONCE && trigger.hasRun) {
                            violations.add("Twice: " + instance.process + " runs its one-time task again");
                        }
                        trigger.hasRun = true;
                        work(instance, kind, run.slot());
                    });
        }
    }

    private void work(Instance instance, Kind kind, Instant slot) {
        trace.event(instance.process, "RUNS %s for %s", kind, slot);
        List<Instant> begun = slots.computeIfAbsent(kind, first -> new ArrayList<>());
        if (begun.contains(slot)) {
            violations.add("Twice: " + kind + " begins " + slot + " again");
        }
        begun.add(slot);
        if (!running.add(instance.process + " " + kind)) {
            violations.add("Overlap: " + instance.process + " has two runs of " + kind);
        }
        // Simulated threads are nested, so only one job takes its time.
        if (kind == Kind.DELAY
                && trouble != Trouble.DEPLOYMENTS
                && time.nanos() < TROUBLE_SECONDS * SECOND
                && running.size() == 1) {
            count("long runs");
            instance.process.stallHere(random.nextLong(40 * SECOND));
        }
        running.remove(instance.process + " " + kind);
        if (Thread.interrupted() && count("interruptions") > 0 && trouble == Trouble.ALONE) {
            violations.add("J10: " + kind + " is interrupted");
        }
    }

    private void disturb() {
        if (time.nanos() >= TROUBLE_SECONDS * SECOND) {
            return;
        }
        Instance any = instances.get(random.nextInt(instances.size()));
        int event = switch (trouble) {
            case ALONE -> random.nextInt(2);
            case DEPLOYMENTS -> random.nextInt(2, 4);
            case ANY -> random.nextInt(6);
        };
        switch (event) {
            case 0 -> {
                trace.event(any.process, "FAULT: freezes");
                any.process.pause(random.nextLong(20 * SECOND));
            }
            case 1 -> {
                trace.event("store", "FAULT: goes away");
                store.goAway(Duration.ofMillis(random.nextInt(20_000)));
            }
            case 2 -> start();
            case 3 -> replace(any);
            case 4 -> {
                trace.event(any.process, "FAULT: ends");
                instances.remove(any);
                any.process.kill();
                start();
            }
            default -> pause();
        }
        time.after(SECOND + random.nextLong(25 * SECOND), this::disturb);
    }

    private void replace(Instance old) {
        instances.remove(old);
        if (instances.isEmpty()) {
            start();
        }
        time.after(SECOND / 10 + random.nextLong(SECOND / 2), () -> {
            trace.event(old.process, "shuts down");
            old.process.deliver(old.election::closeAsync);
        });
    }

    /** Only the time between the two answers counts as paused. */
    private void pause() {
        if (!isPausing) {
            isPausing = true;
            var _ = operator.election.jobs().pause(Kind.CRON.name()).whenComplete((paused, failure) -> {
                Instant from = now();
                time.after(random.nextLong(40 * SECOND), () -> {
                    if (failure == null) {
                        count("pauses");
                        pauses.put(from, now());
                    }
                    resume();
                });
            });
        }
    }

    private void resume() {
        var _ = operator.election.jobs().resume(Kind.CRON.name()).whenComplete((resumed, failure) -> {
            isPausing = failure != null;
            if (isPausing) {
                time.after(SECOND, this::resume);
            }
        });
    }

    /** Soon after a pause, replaces all instances by one whose cron job has a schedule instead of a trigger. */
    private void changeForm() {
        pause();
        time.runUntil(() -> !isPausing, Duration.ofMinutes(1));
        time.runUntil(time.nanos() + random.nextLong(5 * SECOND));
        instances.forEach(each -> each.process.kill());
        Instance next = join();
        trace.event(next.process, "starts with a schedule");
        next.election
                .schedule(Schedule.fixedRate(SimulatedTrigger.PERIOD))
                .name(Kind.CRON.name())
                .missedRuns(MissedRuns.CATCH_UP)
                .startRuns(run -> {
                    if (run.attempt() == 1) {
                        work(next, Kind.CRON, run.slot());
                    }
                });
        time.runUntil(time.nanos() + 30 * SECOND);
    }

    private void judgePauses() {
        pauses.forEach((from, until) -> slots.getOrDefault(Kind.CRON, List.of()).stream()
                .filter(slot -> slot.isAfter(from) && slot.isBefore(until))
                .forEach(slot -> violations.add("Paused: " + slot + " has run")));
    }

    private void judge(Kind kind) {
        List<Instant> begun = slots.getOrDefault(kind, List.of());
        if (begun.stream().noneMatch(now().minus(SimulatedTrigger.PERIOD.multipliedBy(2))::isBefore)) {
            violations.add("Progress: " + kind + " has stopped");
        }
        for (int i = 1; trouble == Trouble.DEPLOYMENTS && i < begun.size(); i++) {
            Duration late = Duration.between(begun.get(i - 1), begun.get(i)).minus(SimulatedTrigger.PERIOD);
            if (late.isNegative() || late.toMillis() > (kind == Kind.DELAY ? 2_000 : 0)) {
                violations.add("Rhythm: " + kind + " runs " + begun.get(i) + " after " + begun.get(i - 1));
            }
        }
        if (trouble == Trouble.ALONE) {
            CompletableFuture<JobStatus> read = operator.election.jobs().status(kind.name());
            time.runUntil(read::isDone, Duration.ofSeconds(10));
            JobStatus status = read.join();
            if (status.failures() > 0 || Math.abs(status.runs() - begun.size()) > 1) {
                violations.add("J10: " + kind + " has begun " + begun.size() + " runs, and its status is " + status);
            }
        }
    }

    private Instant now() {
        return operator.process.now().wallTime();
    }

    private long count(String what) {
        return counts.merge(what, 1L, Long::sum);
    }
}
