package io.mandate.verify.simulation.schedule;

import io.mandate.election.Election;
import io.mandate.election.FailedRuns;
import io.mandate.election.Jobs;
import io.mandate.election.MissedRuns;
import io.mandate.election.Run;
import io.mandate.election.Schedule;
import io.mandate.election.internal.DatabaseOutageException;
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
 * Simulates a job with the defaults of a guarded one, whose slots fail in each {@link Fate}. Its database has outages,
 * instances are deployed, and an operator requests runs and retries slots that were given up. {@link SlotFates} judges.
 */
public final class AttemptSimulation {
    private static final Pattern GIVEN_UP = Pattern.compile(" slot=(\\S+)");
    private static final long SECOND = 1_000 * World.MILLI;
    private static final Duration TTL = Duration.ofSeconds(15);
    private static final long TROUBLE_SECONDS = 900;

    /** For the last deadline, and for the slots that have waited. */
    private static final long CALM_SECONDS = 900;

    private record Instance(VirtualScheduler process, Election election) {}

    private final SplittableRandom random;
    private final VirtualTime time = new VirtualTime();
    private final Trace trace;
    private final Violations violations;
    private final SimulatedStore store;
    private final Schedule schedule;
    private final SlotFates slots;
    private final List<Instance> instances = new ArrayList<>();
    private final Map<String, Long> counts = new TreeMap<>();
    private final Jobs operator;
    private long outageEnds;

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
        Duration period = Duration.ofSeconds(List.of(10, 90, 300).get(random.nextInt(3)));
        this.schedule = random.nextBoolean() ? Schedule.fixedRate(period) : Schedule.fixedDelay(period);
        this.slots = new SlotFates(period, violations, this::seconds);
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
        time.runUntil((TROUBLE_SECONDS + CALM_SECONDS) * SECOND);
        slots.checkAtEnd();
    }

    private Instance join() {
        VirtualScheduler process = new VirtualScheduler(time, "host-" + count("processes"));
        Election election = process.election(store.client(process), random.nextLong())
                .name("shop")
                .candidate(process.toString())
                .ttl(TTL)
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
        Slot slot = slots.of(run, this::nextFate);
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
        }
        count(run.requested() ? "requested slots committed" : "slots committed");
        slot.hasCommitted = true;
    }

    private Fate nextFate() {
        Fate[] fates = Fate.values();
        return seconds() < TROUBLE_SECONDS && random.nextBoolean()
                ? fates[random.nextInt(fates.length)]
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
        if (seconds() >= TROUBLE_SECONDS) {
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
        time.after(random.nextLong(120 * SECOND), this::disturb);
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
        }
    }

    private long seconds() {
        return time.nanos() / SECOND;
    }

    private long count(String what) {
        return counts.merge(what, 1L, Long::sum);
    }
}
