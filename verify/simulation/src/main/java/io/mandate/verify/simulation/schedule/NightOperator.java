package io.mandate.verify.simulation.schedule;

import io.mandate.election.Jobs;
import io.mandate.election.job.JobPartition;
import io.mandate.testkit.time.VirtualTime;
import io.mandate.verify.simulation.shared.Trace;
import io.mandate.verify.simulation.shared.World;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The operator of a {@link ShareSimulation} who steers the job at any moment, whatever a deployment does meanwhile. */
record NightOperator(
        Jobs jobs,
        RequestedSlots requested,
        VirtualTime time,
        Supplier<Instant> clock,
        SplittableRandom random,
        Trace trace,
        Consumer<String> count) {
    private static final String JOB = "bill";

    /** Requests a run, and often again: by a double click, or some seconds later. A retry may follow. */
    void runNow() {
        RequestedSlots.Request request = requested.request(clock.get());
        send("run now", jobs.runNow(JOB)).whenComplete((done, failure) -> request.answered(clock.get()));
        if (random.nextInt(5) < 3) {
            long millis = random.nextLong(List.of(10, 400, 8_000).get(random.nextInt(3)));
            time.after(millis * World.MILLI, this::runNow);
        }
        if (random.nextBoolean()) {
            time.after(random.nextLong(3_000) * World.MILLI, this::retry);
        }
    }

    void retry() {
        withUnfinishedSlot(slot -> send("retry", jobs.retry(JOB, slot)));
    }

    /**
     * Sends a request that may lose slots, but must never run one twice.
     *
     * @param partitions the count of which a single partition may be named
     */
    void meddle(int partitions) {
        String name =
                random.nextInt(3) == 0 ? new JobPartition(JOB, random.nextInt(partitions), partitions).name() : JOB;
        switch (random.nextInt(8)) {
            case 0, 1 -> send("pause", jobs.pause(name));
            case 2 -> send("resume", jobs.resume(name));
            case 3, 4 -> send("catch up", jobs.resumeAndCatchUp(name));
            case 5 ->
                withUnfinishedSlot(slot -> {
                    requested.close(slot, clock.get());
                    send("dismiss", jobs.dismiss(name, slot));
                });
            case 6 -> dismissAll();
            default -> forget(name);
        }
    }

    CompletableFuture<?> dismissAll() {
        return sweep("dismiss all", jobs.dismissAll(JOB));
    }

    CompletableFuture<?> forget(String name) {
        return sweep("forget", jobs.forget(name));
    }

    private CompletableFuture<?> sweep(String what, CompletableFuture<?> answer) {
        RequestedSlots.Request sweep = requested.sweep(clock.get());
        return send(what, answer).whenComplete((done, failure) -> sweep.answered(clock.get()));
    }

    private void withUnfinishedSlot(Consumer<Instant> action) {
        jobs.unfinished(JOB).thenAccept(unfinished -> {
            if (!unfinished.slots().isEmpty()) {
                action.accept(unfinished
                        .slots()
                        .get(random.nextInt(unfinished.slots().size()))
                        .slot());
            }
        });
    }

    private CompletableFuture<?> send(String what, CompletableFuture<?> answer) {
        trace.event("operator", "asks: %s", what);
        return answer.whenComplete((done, failure) -> {
            trace.event("operator", "%s: %s", what, failure == null ? "done" : failure);
            count.accept(what + (failure == null ? "" : ", not done"));
        });
    }
}
