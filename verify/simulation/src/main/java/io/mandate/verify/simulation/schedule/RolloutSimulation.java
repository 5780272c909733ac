package io.mandate.verify.simulation.schedule;

import io.mandate.election.Election;
import io.mandate.election.ElectionBuilder;
import io.mandate.election.Jobs;
import io.mandate.election.MissedRuns;
import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.store.StoreException;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.StoreFaults;
import io.mandate.testkit.time.VirtualExecutor;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import io.mandate.verify.simulation.schedule.Settings.Setting;
import io.mandate.verify.simulation.shared.Outcome;
import io.mandate.verify.simulation.shared.Trace;
import io.mandate.verify.simulation.shared.Violations;
import io.mandate.verify.simulation.shared.World;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a job through up to three deployments, each of which changes any of its {@link Settings}. A deployment
 * replaces the instances one at a time, or stops all of them first; it may be rolled back, also half way. Runs fail,
 * and outlast their time limit or the drain timeout, with or without heeding the interruption. An operator pauses the
 * job. One seed in three also has crashes and a failing store. Only the {@link Effects} of the work are judged.
 *
 * <ul>
 *   <li>Past: a run's slot is one of a schedule that may have been in force at that time.
 *   <li>Lost: each slot has its effect, unless its own work has failed, it lies in a pause, or the log names it as
 *       skipped. If all versions catch up without a bound, the log is no excuse.
 *   <li>Twice: without crashes and failures of the store, no slot has its effect twice. The work has no {@code once}.
 *   <li>Drain: without those, a term outlasts its runs, unless it is to be released at the drain timeout.
 *   <li>Progress: the last version runs the job.
 *   <li>Exception: see {@link Violations}.
 * </ul>
 */
public final class RolloutSimulation {
    private static final Pattern SKIPPED = Pattern.compile(" schedule=(\\S+) slots=\\d+ first=(\\S+) last=(\\S+)");

    /** The time that an orderly stop gets before the process is killed. */
    private static final long STOP_MILLIS = 60_000;

    /** For a dead key, a hand-over and a retry. */
    private static final long UNJUDGED_MILLIS = 70_000;

    private static final long SKEW_MILLIS_MAX = 1_000;
    private static final long SLOW_MILLIS_MAX = 12_000;
    private static final long STEP_MILLIS = 100;

    /** One process. */
    private static final class Instance {
        final VirtualScheduler process;
        final Settings settings;
        final Election election;
        final List<Effects.Life> lives = new ArrayList<>();
        boolean gone;

        Instance(VirtualScheduler process, Settings settings, Election election) {
            this.process = process;
            this.settings = settings;
            this.election = election;
        }
    }

    private final SplittableRandom random;
    private final VirtualTime time = new VirtualTime();
    private final Trace trace;
    private final Violations violations;
    private final SimulatedStore store;
    private final Instant start = new VirtualScheduler(time, "clock").now().wallTime();
    private final int replicas;
    private final boolean faulty;
    /** Whether the settings stay that keep every slot. */
    private final boolean catchingUp;

    private final Map<String, Effects> effects = new TreeMap<>();
    private final List<Instance> instances = new ArrayList<>();
    private final Map<String, Long> counts = new TreeMap<>();
    private final Set<Term> termsWithRuns = new HashSet<>();
    /** When the log has said that a drain is overdue. */
    private final List<Long> overdue = new ArrayList<>();

    /** The time of the next step that is planned. */
    private long planned;

    private boolean calm = true;
    private boolean stalling;

    /** @param trace receives a line for each event */
    public RolloutSimulation(long seed, Consumer<String> trace) {
        this.random = new SplittableRandom(seed);
        this.trace = new Trace(time, trace);
        this.violations = new Violations(this.trace, this::logged);
        this.store = new SimulatedStore(time, random.nextLong());
        this.replicas = random.nextInt(1, 4);
        this.faulty = random.nextInt(3) == 0;
        this.catchingUp = random.nextBoolean();
    }

    /** @param seed determines all events */
    public RolloutSimulation(long seed) {
        this(seed, Trace.OFF);
    }

    /** The result of a run. */
    public record Result(Outcome outcome) {
        @Nullable
        String violation() {
            return outcome.violation();
        }
    }

    public Result run() {
        violations.watch(this::simulate);
        Thread.interrupted(); // by the end of a term, while a run took its time
        return new Result(new Outcome(violations.all(), termsWithRuns.size(), 0, 0, counts));
    }

    private void simulate() {
        Settings settings =
                catchingUp ? Settings.DEFAULTS.with(Setting.MISSED_RUNS, MissedRuns.CATCH_UP) : Settings.DEFAULTS;
        if (random.nextBoolean()) {
            settings = settings.changing(Setting.DRAIN_TIMEOUT, random);
        }
        for (int i = random.nextInt(8); i > 0; i--) {
            settings = changed(settings).with(Setting.ENABLED, true);
        }
        trace.event("all", "faulty %s, catching up %s", faulty, catchingUp);
        for (int i = 0; i < replicas; i++) {
            instances.add(start(settings));
        }
        pass(15_000, 30_000);
        then(() -> {
            calm = false;
            store.faults(faulty && random.nextBoolean() ? World.randomFaults(random) : StoreFaults.NONE);
        });
        for (int i = random.nextInt(1, 4); i > 0; i--) {
            settings = deploy(settings, changed(random.nextBoolean() ? changed(settings) : settings));
            pass(0, 30_000);
        }
        if (!settings.is(Setting.ENABLED)) {
            settings = settings.with(Setting.ENABLED, true);
            roll(settings, replicas);
        }
        then(() -> {
            calm = true;
            store.faults(StoreFaults.NONE);
        });
        long judged = planned + 20_000;
        time.runUntil((judged + UNJUDGED_MILLIS) * World.MILLI);
        effectsOf(settings.name()).check(judged);
    }

    /** All steps are planned before time begins, so that they also come while a run takes its time. */
    private void then(Runnable step) {
        time.after(planned * World.MILLI - time.nanos(), step);
    }

    private void pass(long millisMin, long millisMax) {
        planned += random.nextLong(millisMin, millisMax);
    }

    /** Changes one setting. The schedule and the two timeouts are the ones that matter most. */
    private Settings changed(Settings before) {
        Setting setting = switch (random.nextInt(8)) {
            case 0, 1 -> Setting.SCHEDULE;
            case 2 ->
                List.of(Setting.DRAIN_TIMEOUT, Setting.TIME_LIMIT, Setting.FAILED_RUNS)
                        .get(random.nextInt(3));
            default -> List.of(Setting.values()).get(random.nextInt(Setting.values().length));
        };
        Settings after = before.changing(setting, random);
        return catchingUp && !after.losesNoSlot() ? changed(before) : after;
    }

    /** Returns the settings that all instances have afterwards. */
    private Settings deploy(Settings before, Settings next) {
        then(() -> trace.event("all", "DEPLOYS %s", next));
        count("deployments");
        if (next.times() != before.times()) {
            count("changed schedules");
        }
        switch (random.nextInt(4)) {
            case 0 -> {
                count("rollbacks");
                int replaced = random.nextInt(1, replicas + 1);
                roll(next, replaced);
                pass(0, 20_000);
                roll(before, replaced);
                return before;
            }
            case 1 -> recreate(before, next);
            default -> roll(next, replicas);
        }
        return next;
    }

    private void roll(Settings settings, int replaced) {
        for (int place = 0; place < replaced; place++) {
            int old = place;
            then(() -> instances.add(start(settings)));
            pass(0, 6_000);
            then(() -> stop(instances.set(old, instances.remove(replicas))));
            pass(0, 3_000);
        }
    }

    /** Stops all instances before any new one starts. An operator may pause the job meanwhile. */
    private void recreate(Settings before, Settings next) {
        count("outages");
        then(() -> instances.forEach(this::stop));
        pass(0, 40_000);
        if (random.nextBoolean()) {
            count("pauses");
            long millis = random.nextLong(40_000);
            then(() -> pause(before.name(), millis));
            then(() -> instances.replaceAll(stopped -> start(next)));
            planned += millis;
        } else {
            then(() -> instances.replaceAll(stopped -> start(next)));
        }
    }

    private void pause(String job, long millis) {
        Jobs jobs = Settings.DEFAULTS.join(candidate(process("operator"))).jobs();
        long since = now();
        trace.event("operator", "pauses %s for %d ms", job, millis);
        // A request that has failed may still take effect for some seconds.
        jobs.pause(job)
                .whenComplete((paused, failure) -> time.after(
                        (failure == null ? millis : millis + 10_000) * World.MILLI, () -> resume(jobs, job, since)));
    }

    private void resume(Jobs jobs, String job, long since) {
        jobs.resume(job).whenComplete((resumed, failure) -> {
            // A slot lies in the pause if it does by the clock of the leader.
            long skew = faulty ? SKEW_MILLIS_MAX : 0;
            effectsOf(job).excuse(since - skew, now() + skew);
            if (failure != null && failure.getCause() instanceof StoreException) {
                time.after(1_000 * World.MILLI, () -> resume(jobs, job, since));
            }
        });
    }

    private VirtualScheduler process(String kind) {
        return new VirtualScheduler(time, kind + "-" + count("processes"));
    }

    private ElectionBuilder candidate(VirtualScheduler process) {
        return process.election(trace.requests(process, store.client(process)), random.nextLong())
                .name("shop")
                .candidate(process.toString())
                .executor(new VirtualExecutor(process, World.MILLI, random.split()));
    }

    private Instance start(Settings settings) {
        VirtualScheduler process = process("host");
        process.setWallForward(faulty ? random.nextLong(-SKEW_MILLIS_MAX, SKEW_MILLIS_MAX) * World.MILLI : 0);
        trace.event(process, "starts with %s", settings);
        Instance instance = new Instance(process, settings, settings.join(candidate(process)));
        if (settings.is(Setting.ENABLED)) {
            instance.lives.add(effectsOf(settings.name()).lifeBegins(settings.times(), now()));
        }
        settings.describe(instance.election, this::after).start((term, slot) -> work(instance, term, millisOf(slot)));
        return instance;
    }

    private CompletionStage<?> after(long seconds) {
        CompletableFuture<Boolean> passed = new CompletableFuture<>();
        time.after(seconds * 1_000 * World.MILLI, () -> passed.complete(true));
        return passed;
    }

    private void stop(Instance instance) {
        if (faulty && random.nextInt(3) == 0) {
            trace.event(instance.process, "FAULT: killed");
            kill(instance);
            return;
        }
        trace.event(instance.process, "shuts down");
        instance.process.deliver(() ->
                instance.election.closeAsync().thenRun(() -> time.after(0, () -> kill(instance))));
        time.after(STOP_MILLIS * World.MILLI, () -> kill(instance));
    }

    private void kill(Instance instance) {
        instance.gone = true;
        instance.process.kill();
        instance.lives.forEach(life -> life.ends(now()));
    }

    private void work(Instance instance, Term term, long slot) throws IOException, InterruptedException {
        Effects job = effectsOf(instance.settings.name());
        trace.event(instance.process, "RUNS %s for %d ms", instance.settings.name(), slot);
        termsWithRuns.add(term);
        job.began(instance.settings.times(), slot, now());
        if (!calm && random.nextInt(12) == 0) {
            job.excuse(slot, slot);
            throw new IOException("the work fails");
        }
        // Only one run takes time at once, because a second one would have to return first.
        if (!calm && !stalling && random.nextInt(3) == 0 && !takesTime(instance, job, slot)) {
            return;
        }
        if (!faulty && term.remaining().isZero() && !instance.settings.is(Setting.RELEASE_WHEN_DRAIN_TIMES_OUT)) {
            violations.add("Drain: " + term + " has ended during a run");
        }
        Fence.NONE.admit("invoices", term);
        trace.event(instance.process, "COMMITS %d ms", slot);
        count("effects");
        Long before = job.commit(slot, now());
        // A run whose end is being recorded when the drain is overdue counts as cut off.
        if (before != null && !faulty && overdue.stream().noneMatch(at -> at >= before && at < before + STEP_MILLIS)) {
            violations.add("Twice: " + instance.settings.name() + " commits the slot at " + slot + " ms again");
        }
    }

    /** Returns false if the work ends without its effect. */
    private boolean takesTime(Instance instance, Effects job, long slot) throws InterruptedException {
        long began = now();
        long millis = random.nextLong(SLOW_MILLIS_MAX);
        boolean heeds = random.nextBoolean();
        boolean interrupted = false;
        stalling = true;
        while (now() < began + millis && !instance.gone && !interrupted) {
            instance.process.stallHere(STEP_MILLIS * World.MILLI);
            interrupted = heeds && Thread.interrupted();
        }
        stalling = false;
        if (!interrupted) {
            return !instance.gone;
        }
        long limit = instance.settings.number(Setting.TIME_LIMIT) * 1_000L;
        if (limit > 0 && now() - began >= limit - STEP_MILLIS) {
            count("runs ended by their time limit");
            job.excuse(slot, slot);
        } else {
            count("runs ended by a hand-over");
        }
        if (random.nextBoolean()) {
            throw new InterruptedException();
        }
        return false;
    }

    private void logged(String format, Supplier<String> line) {
        if (format.startsWith("drain-overdue")) {
            overdue.add(now());
        } else if (format.startsWith("schedule-skipped") && !catchingUp) {
            Matcher fields = SKIPPED.matcher(line.get());
            Effects job = Objects.requireNonNull(fields.find() ? effects.get(fields.group(1)) : null, line);
            job.excuse(millisOf(Instant.parse(fields.group(2))), millisOf(Instant.parse(fields.group(3))));
        }
    }

    private Effects effectsOf(String job) {
        return effects.computeIfAbsent(job, name -> new Effects(name, violations));
    }

    private long now() {
        return time.nanos() / World.MILLI;
    }

    private long millisOf(Instant instant) {
        return Duration.between(start, instant).toMillis();
    }

    private long count(String what) {
        return counts.merge(what, 1L, Long::sum);
    }
}
