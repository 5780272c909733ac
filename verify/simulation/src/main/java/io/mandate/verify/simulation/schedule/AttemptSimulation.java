package io.mandate.verify.simulation.schedule;

import io.mandate.election.Election;
import io.mandate.election.FailedRuns;
import io.mandate.election.Jobs;
import io.mandate.election.MissedRuns;
import io.mandate.election.Run;
import io.mandate.election.Schedule;
import io.mandate.election.internal.DatabaseOutageException;
import io.mandate.election.internal.HoldUpException;
import io.mandate.election.internal.RunSignals;
import io.mandate.election.internal.SetbackException;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.time.VirtualExecutor;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import io.mandate.verify.simulation.schedule.SlotFates.Fate;
import io.mandate.verify.simulation.schedule.SlotFates.Slot;
import io.mandate.verify.simulation.shared.Outcome;
import io.mandate.verify.simulation.shared.Trace;
import io.mandate.verify.simulation.shared.Violations;
import io.mandate.verify.simulation.shared.World;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a job with the defaults of a guarded one, whose slots fail in each {@link Fate}. Its two databases have
 * outages, instances are deployed, and an operator requests runs and retries slots that were given up.
 * {@link SlotFates} judges.
 */
public final class AttemptSimulation {
    private static final Pattern GIVEN_UP = Pattern.compile(" slot=(\\S+)");
    private static final long SECOND = 1_000 * World.MILLI;

    private record Instance(VirtualScheduler process, Election election) {}

    private final SplittableRandom random;
    private final VirtualTime time = new VirtualTime();
    private final Trace trace;
    private final Violations violations;
    private final SimulatedStore store;
    private final Pace pace;
    private final Schedule schedule;
    private final VirtualScheduler clock = new VirtualScheduler(time, "clock");
    private final SlotFates slots;
    private final List<Instance> instances = new ArrayList<>();
    private final Map<String, Long> counts = new TreeMap<>();
    private final Jobs operator;
    private long outageEnds;
    private long secondOutageEnds;

    /** @param seed determines all events */
    public AttemptSimulation(long seed) {
        this(seed, Trace.OFF);
    }

    /** @param trace receives a line for each event */
    public AttemptSimulation(long seed, Consumer<String> trace) {
        this.random = new SplittableRandom(seed);
        this.trace = new Trace(time, trace);
        this.violations = new Violations(this.trace, this::logged);
        this.store = new SimulatedStore(time, random.nextLong());
        this.pace = Pace.random(random);
        Duration period = Duration.ofSeconds(pace.period());
        boolean isDelay = random.nextBoolean();
        this.schedule = isDelay ? Schedule.fixedDelay(period) : Schedule.fixedRate(period);
        this.slots = new SlotFates(pace, isDelay, violations, () -> now().getEpochSecond());
        this.operator = join().election.jobs();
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
        return new Result(new Outcome(violations.all(), 0, 0, 0, counts));
    }

    private void simulate() {
        trace.event("all", "%s", schedule);
        for (int i = random.nextInt(1, 3); i > 0; i--) {
            instances.add(start());
        }
        time.after(30 * SECOND + random.nextLong(SECOND), this::disturb);
        time.runUntil((pace.trouble() + pace.calm()) * SECOND);
        slots.checkAtEnd();
    }

    private Instance join() {
        VirtualScheduler process = new VirtualScheduler(time, "host-" + count("processes"));
        Election election = process.election(store.client(process), random.nextLong())
                .name("shop")
                .candidate(process.toString())
                .ttl(Duration.ofSeconds(pace.ttl()))
                .historyLength(0)
                .drainTimeout(Duration.ofSeconds(1))
                .executor(new VirtualExecutor(process, World.MILLI, random.split()))
                .join();
        return new Instance(process, election);
    }

    private Instance start() {
        Instance instance = join();
        instance.election
                .schedule(schedule)
                .name("bill")
                .missedRuns(MissedRuns.CATCH_UP)
                .failedRuns(FailedRuns.RETRY)
                .startRuns(run -> work(instance, run));
        return instance;
    }

    private void work(Instance instance, Run run) throws Exception {
        Slot slot = slots.of(run, () -> nextFate(run));
        trace.event(instance.process, "RUNS %s, attempt %d", slot, run.attempt());
        if (seconds() < outageEnds) {
            count("attempts in an outage");
            slots.metOutage(slot);
            throw new DatabaseOutageException("bill", new IOException("no connection"));
        }
        int attempt = slots.began(slot);
        switch (slot.fate) {
            case SUCCEEDS -> {}
            case FAILS -> throw new IOException("the work fails");
            case LOSES_CONNECTION -> throw new SetbackException("bill", new IOException("the session was idle"));
            case DEADLOCKS_THRICE -> {
                if (attempt <= 3) {
                    throw new SetbackException("bill", new IOException("a deadlock"));
                }
            }
            case ENDS_ITS_PROCESS -> {
                crash(instance);
                return;
            }
            case CRASHES_AFTER_EACH_PIECE -> {
                RunSignals.of(run).orElseThrow().advanced();
                if (attempt < SlotFates.PIECES) {
                    crash(instance);
                    return;
                }
            }
            case OUTLASTS_DEPLOYMENTS -> {
                if (attempt < SlotFates.PIECES) {
                    deploy(instance);
                    awaitInterruption(instance);
                }
            }
            case AWAITS_INPUT -> readInput(instance, slot);
            case READS_SECOND_DATABASE -> {
                if (attempt == 1 && random.nextBoolean()) {
                    stopSecondDatabase();
                }
                holdUpIf(seconds() < secondOutageEnds, slot, "could not use another database");
            }
            case WAITS_FOR_LOCK -> takeLock(instance, slot);
            case READS_RETIRED_DATABASE -> holdUpIf(true, slot, "could not use another database");
            case ALWAYS_CONFLICTS -> {
                instance.process.stallHere(SECOND);
                holdUpIf(true, slot, "lost a conflict");
            }
        }
        count(run.requested() ? "requested slots committed" : "slots committed");
        slot.hasCommitted = true;
    }

    /** Looks for the input at the start, and fails some time later. The input comes by the slot's deadline. */
    private void readInput(Instance instance, Slot slot) throws IOException {
        if (slot.readyAt != null && !slot.readyAt.isAfter(now())) {
            count("late inputs read");
            return;
        }
        instance.process.stallHere(random.nextLong(Math.min(pace.period() / 4, pace.ttl() / 5) * SECOND));
        if (slot.readyAt == null) {
            slots.missedInput(slot);
            Instant deadline = schedule.next(now(), now());
            long left = Duration.between(now(), deadline).toNanos();
            slot.readyAt = deadline.minusNanos(random.nextLong(random.nextBoolean() ? left : Math.min(left, SECOND)));
        }
        throw new IOException("the input has not come");
    }

    private void takeLock(Instance instance, Slot slot) {
        if (slot.readyAt == null) {
            slot.readyAt = now().plusSeconds(random.nextLong(pace.holdUpMax()));
        }
        boolean isLocked = slot.readyAt.isAfter(now());
        instance.process.stallHere(isLocked ? SECOND : 0);
        holdUpIf(isLocked, slot, "timed out on a lock");
    }

    private void stopSecondDatabase() {
        secondOutageEnds = Math.max(secondOutageEnds, seconds() + random.nextLong(pace.holdUpMax()));
        trace.event("database 2", "FAULT: down until %d s", secondOutageEnds);
    }

    private void holdUpIf(boolean isHeldUp, Slot slot, String what) {
        if (isHeldUp) {
            count("attempts held up");
            slots.heldUp(slot);
            throw new HoldUpException("bill", what, new IOException(slot.fate.name()));
        }
    }

    private Fate nextFate(Run run) {
        List<Fate> fates = slots.possible(run);
        return seconds() < pace.trouble() && random.nextBoolean()
                ? fates.get(random.nextInt(fates.size()))
                : Fate.SUCCEEDS;
    }

    private void awaitInterruption(Instance instance) throws InterruptedException {
        while (!Thread.interrupted()) {
            instance.process.stallHere(100 * World.MILLI);
        }
        throw new InterruptedException();
    }

    private void crash(Instance instance) {
        instance.process.stallHere(200 * World.MILLI);
        trace.event(instance.process, "FAULT: ends");
        count("crashes");
        instance.process.kill();
        replace(instance);
    }

    private void deploy(Instance old) {
        if (replace(old)) {
            trace.event(old.process, "shuts down");
            count("deployments");
            time.after(0, () -> old.process.deliver(old.election::closeAsync));
        }
    }

    private boolean replace(Instance old) {
        boolean wasThere = instances.remove(old);
        if (wasThere) {
            time.after(random.nextLong(3 * SECOND), () -> instances.add(start()));
        }
        return wasThere;
    }

    private void disturb() {
        if (seconds() >= pace.trouble()) {
            return;
        }
        switch (random.nextInt(4)) {
            case 0 -> {
                outageEnds = Math.max(outageEnds, seconds() + random.nextInt(200));
                trace.event("database", "FAULT: down until %d s", outageEnds);
            }
            case 1 -> instances.stream().findFirst().ifPresent(this::deploy);
            case 2 -> {
                trace.event("operator", "requests a run");
                slots.requested();
                operator.runNow("bill");
            }
            default -> slots.anyGivenUp().ifPresent(this::mendAndRetry);
        }
        time.after(random.nextLong(Math.max(120, pace.trouble() / 8) * SECOND), this::disturb);
    }

    private void mendAndRetry(Slot slot) {
        trace.event("operator", "retries %s", slot);
        count("retries by the operator");
        slot.mended();
        operator.retry("bill", slot.time);
    }

    private void logged(String format, Supplier<String> line) {
        if (format.startsWith("schedule-slot-given-up")) {
            count("slots given up");
            Matcher fields = GIVEN_UP.matcher(line.get());
            slots.givenUp(
                    Instant.parse(fields.results().findFirst().orElseThrow().group(1)));
        } else if (format.startsWith("schedule-skipped") && line.get().contains("reason=MISSED")) {
            violations.add("Skipped: " + line.get());
        }
    }

    private Instant now() {
        return clock.now().wallTime();
    }

    private long seconds() {
        return time.nanos() / SECOND;
    }

    private long count(String what) {
        return counts.merge(what, 1L, Long::sum);
    }
}
