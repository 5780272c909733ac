package io.mandate.verify.simulation.schedule;

import io.mandate.election.Election;
import io.mandate.election.FailedRuns;
import io.mandate.election.Jobs;
import io.mandate.election.MissedRuns;
import io.mandate.election.Run;
import io.mandate.election.Schedule;
import io.mandate.election.internal.RunSignals;
import io.mandate.election.job.JobPartition;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.time.VirtualExecutor;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import io.mandate.verify.simulation.shared.Outcome;
import io.mandate.verify.simulation.shared.Trace;
import io.mandate.verify.simulation.shared.Violations;
import io.mandate.verify.simulation.shared.World;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a guarded job whose partitions bill tenants. Instances crash, freeze, come and go, and the store fails. An
 * operator changes the count by the documented steps, breaks deployments off, and starts instances with another count
 * without any step. {@link TenantBills} judges.
 */
public final class ShareSimulation {
    private static final long SECOND = 1_000 * World.MILLI;
    private static final Duration PERIOD = Duration.ofSeconds(20);
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final List<Integer> COUNTS = List.of(1, 2, 3, 5);
    private static final int INSTANCES_MAX = 4;
    private static final long TROUBLE_SECONDS = 300;
    private static final long CALM_SECONDS = 260;

    private record Instance(VirtualScheduler process, Election election, int count) {}

    private final SplittableRandom random;
    private final VirtualTime time = new VirtualTime();
    private final Trace trace;
    private final Violations violations;
    private final SimulatedStore store;
    private final TenantBills bills;
    private final List<Instance> instances = new ArrayList<>();
    private final Map<String, Long> counts = new TreeMap<>();
    private final Instance operator;
    private final Jobs jobs;

    /** The count of the instances that should run. */
    private int deployed;

    private boolean isDeploying;
    private int intruders;

    /** @param seed determines all events */
    public ShareSimulation(long seed) {
        this(seed, Trace.OFF);
    }

    /** @param trace receives a line for each event */
    public ShareSimulation(long seed, Consumer<String> trace) {
        this.random = new SplittableRandom(seed);
        this.trace = new Trace(time, trace);
        this.violations = new Violations(this.trace);
        this.store = new SimulatedStore(time, random.nextLong());
        this.bills = new TenantBills(violations);
        this.operator = join(0);
        this.jobs = operator.election.jobs();
        this.deployed = anyCount();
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
        Instant first = Schedule.fixedRate(PERIOD).next(now().plusSeconds(5), now());
        for (int i = random.nextInt(1, INSTANCES_MAX); i > 0; i--) {
            instances.add(start(deployed));
        }
        time.after(10 * SECOND, this::disturb);
        time.runUntil((TROUBLE_SECONDS + CALM_SECONDS) * SECOND);
        if (isDeploying) {
            violations.add("Progress: the deployment to " + deployed + " partitions has not ended");
        }
        bills.checkSlots(first, now().minus(PERIOD), PERIOD);
        bills.checkShares(
                deployed,
                instances.stream().map(each -> each.process.toString()).toList());
    }

    private Instance join(int count) {
        VirtualScheduler process = new VirtualScheduler(time, "host-" + count("processes"));
        Election election = process.election(store.client(process), random.nextLong())
                .name("shop")
                .candidate(process.toString())
                .ttl(TTL)
                .historyLength(0)
                .executor(new VirtualExecutor(process, World.MILLI, random.split()))
                .join();
        return new Instance(process, election, count);
    }

    private Instance start(int count) {
        Instance instance = join(count);
        trace.event(instance.process, "starts with %d partitions", count);
        instance.election
                .schedule(Schedule.fixedRate(PERIOD))
                .name("bill")
                .partitions(count)
                .missedRuns(MissedRuns.CATCH_UP)
                .failedRuns(FailedRuns.RETRY)
                .startRuns(run -> work(instance, run));
        return instance;
    }

    private void work(Instance instance, Run run) {
        trace.event(instance.process, "RUNS %s for %s, attempt %d", run.job(), run.slot(), run.attempt());
        bills.began(run);
        for (int tenant = 0; tenant < TenantBills.TENANTS; tenant++) {
            if (JobPartition.of(run).owns(tenant)) {
                if (RunSignals.of(run).orElseThrow().yields()) {
                    count("runs that moved between pieces");
                    throw new IllegalStateException("the partition moves");
                }
                run.term().requireValid(Duration.ZERO);
                instance.process.stallHere(random.nextLong(150 * World.MILLI));
                if (!instance.process.isStopped()) {
                    bills.bill(run, tenant);
                }
            }
        }
    }

    /** Most events come just when a slot is due. */
    private void disturb() {
        if (time.nanos() >= TROUBLE_SECONDS * SECOND) {
            return;
        }
        Instance any = instances.get(random.nextInt(instances.size()));
        switch (random.nextInt(8)) {
            case 0 -> crash(any);
            case 1 -> {
                trace.event(any.process, "FAULT: freezes");
                count("freezes");
                any.process.pause(random.nextLong(25 * SECOND));
            }
            case 2 -> {
                trace.event("store", "FAULT: goes away");
                store.goAway(Duration.ofMillis(random.nextInt(15_000)));
            }
            case 3 -> scale(any);
            case 4 -> jobs.runNow("bill");
            case 5 -> intrude();
            default -> {
                if (!isDeploying) {
                    new Deployment().pause();
                }
            }
        }
        long toSlot = Duration.between(now(), Schedule.fixedRate(PERIOD).next(now().plusSeconds(1), now()))
                .toNanos();
        long nearSlot = toSlot + random.nextLong(-400, 400) * World.MILLI / (random.nextBoolean() ? 1 : 100);
        time.after(random.nextBoolean() ? nearSlot : random.nextLong(20 * SECOND), this::disturb);
    }

    private void crash(Instance instance) {
        trace.event(instance.process, "FAULT: ends");
        count("crashes");
        instance.process.kill();
        instances.set(instances.indexOf(instance), start(instance.count));
    }

    private void scale(Instance any) {
        if (isDeploying) {
            return;
        } else if (instances.size() < INSTANCES_MAX && random.nextBoolean()) {
            instances.add(start(deployed));
        } else if (instances.size() > 1) {
            stop(any);
        }
    }

    private void stop(Instance instance) {
        trace.event(instance.process, "shuts down");
        instances.remove(instance);
        instance.process.deliver(instance.election::closeAsync);
    }

    /** An instance with another count starts although it was refused, and stays for a while. */
    private void intrude() {
        int count = anyCount();
        if (count != deployed && !isDeploying) {
            count("intruders");
            Instance intruder = start(count);
            intruders++;
            time.after(random.nextLong(40 * SECOND), () -> {
                stop(intruder);
                intruders--;
            });
        }
    }

    /** Pauses the job, replaces the instances one by one, and resumes the job. */
    private final class Deployment {
        private final Instant began = now();
        private final int former = deployed;
        private int refusals;

        void pause() {
            isDeploying = true;
            trace.event("operator", "pauses");
            repeat(() -> jobs.pause("bill"), now(), () -> {
                deployed = anyCount();
                trace.event("operator", "deploys %d partitions", deployed);
                replaceNext();
            });
        }

        private void replaceNext() {
            if (instances.stream().allMatch(each -> each.count == deployed)) {
                resume();
                return;
            }
            jobs.checkPartitions("bill", deployed)
                    .whenComplete((admitted, failure) -> time.after(0, () -> {
                        if (failure == null) {
                            instances.add(start(deployed));
                            time.after(random.nextLong(3 * SECOND), this::stopOne);
                        } else {
                            count("refused starts");
                            deployed = ++refusals > 2 ? former : deployed;
                            time.after(2 * SECOND, this::replaceNext);
                        }
                    }));
        }

        private void stopOne() {
            if (deployed != former && random.nextInt(6) == 0) {
                trace.event("operator", "rolls back");
                count("rollbacks");
                deployed = former;
            } else {
                instances.stream()
                        .filter(each -> each.count != deployed)
                        .findFirst()
                        .ifPresent(ShareSimulation.this::stop);
            }
            time.after(random.nextLong(2 * SECOND), this::replaceNext);
        }

        /** The deployment has ended when all other instances were told to stop, though their keys may be left. */
        private void resume() {
            if (intruders > 0) {
                time.after(SECOND, this::resume);
                return;
            }
            trace.event("operator", "resumes");
            Supplier<CompletableFuture<?>> request =
                    () -> jobs.checkPartitions("bill", deployed).thenCompose(admitted -> jobs.resume("bill"));
            repeat(request, now(), () -> {
                bills.paused(began, now());
                count(deployed == former ? "deployments without a change" : "changes of the count");
                isDeploying = false;
            });
        }

        private void repeat(Supplier<CompletableFuture<?>> request, Instant since, Runnable then) {
            request.get()
                    .whenComplete((done, failure) -> time.after(failure == null ? 0 : 2 * SECOND, () -> {
                        if (failure == null) {
                            then.run();
                        } else {
                            trace.event("operator", "fails: %s", failure);
                            count("failed requests");
                            bills.requestFailed(since, now().plusSeconds(1));
                            repeat(request, since, then);
                        }
                    }));
        }
    }

    private int anyCount() {
        return COUNTS.get(random.nextInt(COUNTS.size()));
    }

    private Instant now() {
        return operator.process.now().wallTime();
    }

    private long count(String what) {
        return counts.merge(what, 1L, Long::sum);
    }
}
