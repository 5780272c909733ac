package io.mandate.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.internal.jobs.driver.JobReports;
import io.mandate.testkit.SimulatedStore;
import io.mandate.testkit.time.VirtualExecutor;
import io.mandate.testkit.time.VirtualScheduler;
import io.mandate.testkit.time.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/** Instances of an application with jobs, in the election {@code shop} and in virtual time. */
final class VirtualFleet implements AutoCloseable {
    /** The date at the beginning of virtual time. */
    static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    static final Schedule SECONDLY = Schedule.fixedRate(Duration.ofSeconds(1));
    static final Schedule HOURLY = Schedule.fixedRate(Duration.ofHours(1));

    record Run(String job, Instant slot, String candidate, long token) {}

    final VirtualTime time = new VirtualTime();
    final SimulatedStore store = new SimulatedStore(time, 1);
    final LoggedLines log = LoggedLines.of(JobReports.class);
    final List<Run> runs = new ArrayList<>();
    private final Map<String, VirtualScheduler> processes = new HashMap<>();
    private final List<Election> elections = new ArrayList<>();

    VirtualScheduler process(String name) {
        return processes.computeIfAbsent(name, first -> new VirtualScheduler(time, name));
    }

    Election join(String name) {
        return join(name, builder -> builder);
    }

    Election join(String name, UnaryOperator<ElectionBuilder> settings) {
        return join(settings.apply(on(store, name)));
    }

    /** Describes the candidate of a process in the election {@code shop} of any store. */
    ElectionBuilder on(SimulatedStore in, String name) {
        VirtualScheduler process = process(name);
        return process.election(in.client(process), 1)
                .name("shop")
                .candidate(name)
                .executor(new VirtualExecutor(process));
    }

    Election join(ElectionBuilder described) {
        Election election = described.join();
        elections.add(election);
        return election;
    }

    LeaderSchedule start(Election election, String job, Schedule schedule) {
        return election.schedule(schedule).name(job).start(work(job));
    }

    ScheduledWork work(String job) {
        return (term, slot) -> runs.add(new Run(job, slot, term.candidate(), term.token()));
    }

    /** Work that takes so long, and ignores its interruption. The test goes on only when it has returned. */
    ScheduledWork slowWork(String job, Duration duration) {
        return (term, slot) -> {
            work(job).run(term, slot);
            process(term.candidate()).stallHere(duration.toNanos());
        };
    }

    void at(long seconds, Runnable event) {
        time.after(Duration.ofSeconds(seconds).toNanos() - time.nanos(), event);
    }

    void runUntil(long seconds) {
        time.runUntil(Duration.ofSeconds(seconds).toNanos());
    }

    <A> A soon(CompletableFuture<A> future) {
        assertThat(time.runUntil(future::isDone, Duration.ofSeconds(10))).isTrue();
        return future.join();
    }

    List<Run> runsOf(String job) {
        return runs.stream().filter(run -> run.job.equals(job)).toList();
    }

    /** The slots that have run, in seconds since the start. */
    List<Long> slotsOf(String job) {
        return runsOf(job).stream()
                .map(run -> Duration.between(START, run.slot).toSeconds())
                .toList();
    }

    static List<Long> seconds(long first, long last) {
        return LongStream.rangeClosed(first, last).boxed().toList();
    }

    @Override
    public void close() {
        log.close();
        elections.forEach(Election::closeAsync);
        time.runFor(Duration.ofMinutes(5));
    }
}
