package io.mandate.verify.simulation.schedule;

import io.mandate.election.Election;
import io.mandate.election.FailedRuns;
import io.mandate.election.JobStatus;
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
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a guarded job whose partitions bill tenants. Instances crash, freeze, come and go, and the store fails. An
 * operator changes the count by the documented steps, breaks deployments off, and starts instances with another count
 * without any step. A {@link NightOperator} requests runs, in which a tenant may fail, and retries them. In every
 * second seed, that operator also pauses, resumes, dismisses and forgets at any moment, so slots may be lost until the
 * calm begins. {@link TenantBills} and {@link RequestedSlots} judge.
 */
public final class ShareSimulation {
    private static final long SECOND = 1_000 * World.MILLI;
    private static final Duration PERIOD = Duration.ofSeconds(20);
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final List<Integer> COUNTS = List.of(1, 2, 3, 5);
    private static final Pattern GIVEN_UP = Pattern.compile(" slot=(\\S+)");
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
    private final RequestedSlots requested = new RequestedSlots();
    private final NightOperator night;
    private final boolean isMeddledWith;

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
        this.violations = new Violations(this.trace, this::logged);
        this.store = new SimulatedStore(time, random.nextLong());
        this.bills = new TenantBills(violations);
        this.operator = join(0);
        this.jobs = operator.election.jobs();
        this.deployed = anyCount();
        this.isMeddledWith = seed % 2 == 0;
        this.night = new NightOperator(jobs, requested, time, this::now, random.split(), this.trace, this::count);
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
        if (isMeddledWith) {
            time.after(15 * SECOND, this::meddle);
        }
        time.runUntil((TROUBLE_SECONDS + CALM_SECONDS) * SECOND);
        if (isDeploying) {
            violations.add("Progress: the deployment to " + deployed + " partitions has not ended");
        }
        requested.check(violations);
        Instant last = now().minus(PERIOD);
        bills.checkSlots(
                isMeddledWith ? Schedule.fixedRate(PERIOD).next(last.minusSeconds(60), now()) : first, last, PERIOD);
        bills.checkShares(
                deployed,
                instances.stream().map(each -> each.process.toString()).toList());
    }

    private void logged(String format, Supplier<String> line) {
        if (format.startsWith("schedule-slot-given-up")) {
            GIVEN_UP.matcher(line.get())
                    .results()
                    .forEach(slot -> requested.close(Instant.parse(slot.group(1)), now()));
        }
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
        RunSignals signals = RunSignals.of(run).orElseThrow();
        signals.countsOnce();
        boolean hasFailed = false;
        for (int tenant = 0; tenant < TenantBills.TENANTS; tenant++) {
            if (JobPartition.of(run).owns(tenant)) {
                if (signals.yields()) {
                    count("runs that moved between pieces");
                    throw new IllegalStateException("the partition moves");
                }
                run.term().requireValid(Duration.ZERO);
                instance.process.stallHere(random.nextLong(150 * World.MILLI));
                if (tenant == 0 && run.requested() && random.nextBoolean()) {
                    hasFailed = true;
                } else if (!instance.process.isStopped()) {
                    bill(run, tenant);
                }
            }
        }
        if (hasFailed) {
            throw new IllegalStateException("a tenant has failed");
        }
    }

    private void bill(Run run, int tenant) {
        bills.bill(run, tenant);
        if (run.requested()) {
            requested.bill(run.slot(), tenant, now());
        }
    }

    /** When the trouble is over, a last deployment puts the job in order. */
    private void meddle() {
        if (time.nanos() >= TROUBLE_SECONDS * SECOND && !isDeploying) {
            new Deployment().pause();
            return;
        } else if (time.nanos() < TROUBLE_SECONDS * SECOND) {
            if (!isDeploying && random.nextInt(12) == 0) {
                forgetAndStartAnew();
            } else {
                night.meddle(random.nextBoolean() ? deployed : anyCount());
            }
        }
        time.after(random.nextLong(12 * SECOND), this::meddle);
    }

    /** Stops all instances or all but one, which may be frozen, forgets the job, and starts it with any count. */
    private void forgetAndStartAnew() {
        isDeploying = true;
        if (random.nextBoolean()) {
            trace.event(instances.getFirst().process, "FAULT: freezes");
            instances.getFirst().process.pause(random.nextLong(60 * SECOND));
        }
        List.copyOf(instances.subList(random.nextInt(2), instances.size())).forEach(this::stop);
        time.after(
                random.nextLong(25 * SECOND),
                () -> night.forget("bill")
                        .whenComplete((done, failure) -> time.after(0, () -> {
                            deployed = anyCount();
                            instances.add(start(deployed));
                            isDeploying = false;
                        })));
    }

    /** Most events come just when a slot is due. */
    private void disturb() {
        if (time.nanos() >= TROUBLE_SECONDS * SECOND) {
            return;
        }
        Instance any = instances.isEmpty() ? operator : instances.get(random.nextInt(instances.size()));
        switch (instances.isEmpty() ? 4 : random.nextInt(9)) {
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
            case 4 -> night.runNow();
            case 6 -> night.retry();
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
        private final boolean catchesUp = random.nextBoolean();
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
                if (deployed != former && !isMeddledWith && random.nextInt(6) == 0) {
                    crashAndRollBack();
                }
                resume();
                return;
            }
            check().whenComplete((admitted, failure) -> time.after(0, () -> {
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

        /** The new release crashes everywhere. Until the former one starts, the store has only the dead ones' keys. */
        private void crashAndRollBack() {
            trace.event("all", "FAULT: the new release ends");
            count("releases that crashed");
            instances.forEach(each -> each.process.kill());
            instances.clear();
            int crashed = deployed;
            deployed = former;
            time.after(random.nextLong(15 * SECOND), () -> restart(crashed));
        }

        /**
         * If the crashed release has left a slot unfinished, only a release with its count is admitted. The operator
         * does not try that count after a resume, which would hide a resume that has chosen the dead instances' count.
         */
        private void restart(int crashed) {
            check().whenComplete((admitted, failure) -> time.after(0, () -> {
                if (failure == null || !isDeploying) {
                    instances.add(start(deployed));
                } else {
                    deployed = deployed == former ? crashed : former;
                    time.after(2 * SECOND, () -> restart(crashed));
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
            repeat(this::requestResume, now(), () -> {
                if (!catchesUp) {
                    bills.paused(began, now());
                }
                count(deployed == former ? "deployments without a change" : "changes of the count");
                isDeploying = false;
            });
        }

        /** A meddler may have resumed another count, which the way back from a faulty release undoes. */
        private CompletableFuture<?> check() {
            CompletableFuture<?> ready = isMeddledWith
                    ? jobs.pause("bill").thenCompose(paused -> night.dismissAll())
                    : CompletableFuture.completedFuture(true);
            // A job that was forgotten cannot be paused.
            return ready.handle((rests, failure) -> true)
                    .thenCompose(tried -> jobs.checkPartitions("bill", deployed))
                    .whenComplete((admitted, failure) -> {
                        if (isMeddledWith && String.valueOf(failure).contains("forget the job")) {
                            night.forget("bill");
                        }
                    });
        }

        private CompletableFuture<?> requestResume() {
            return check().thenCompose(admitted -> catchesUp ? catchUp() : jobs.resume("bill"));
        }

        /** An earlier request that has failed may have resumed all partitions. */
        private CompletableFuture<JobStatus> catchUp() {
            return jobs.progress("bill")
                    .thenCompose(progress ->
                            progress.pausedPartitions() == 0 ? jobs.status("bill") : jobs.resumeAndCatchUp("bill"));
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
