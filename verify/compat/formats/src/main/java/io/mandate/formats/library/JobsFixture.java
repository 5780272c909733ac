package io.mandate.formats.library;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.election.Election;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.FailedRuns;
import io.mandate.election.JobStatus;
import io.mandate.election.Jobs;
import io.mandate.election.LeaderSchedule;
import io.mandate.election.MissedRuns;
import io.mandate.election.Schedule;
import io.mandate.election.ScheduleBuilder;
import io.mandate.election.Term;
import io.mandate.election.store.LeaseStore;
import io.mandate.formats.node.EtcdClient;
import io.mandate.formats.node.KeyDump;
import io.mandate.formats.node.LocalCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Writes the records of jobs, each in the state that its name says, and the keys of two candidates: {@code leader},
 * with the weight 3, and {@code follower}, which has the weight 1 and asks for a turn.
 */
public final class JobsFixture {
    public static final String ELECTION = "reports";

    /** The name of the work that the leader lists in the record of the Spring Boot starter. */
    public static final String WORK = "com.example.Reports.send";

    private JobsFixture() {}

    public static Election candidate(LeaseStore store, ElectionRuntime runtime, String name, int weight) {
        return Election.on(store)
                .runtime(runtime)
                .name(ELECTION)
                .candidate(name)
                .weight(weight)
                .ttl(Duration.ofHours(1))
                .join();
    }

    /** A job that runs at once if it never has, and repeats a run that has failed or was cut off. */
    public static ScheduleBuilder job(Election election, String name) {
        // Only the paused job has further slots, which are all due by the time of a test.
        return election.schedule(Schedule.fixedDelay(name.equals("paused") ? Schedule.PERIOD_MIN : Schedule.PERIOD_MAX))
                .name(name)
                .initialDelay(Duration.ZERO)
                .missedRuns(MissedRuns.CATCH_UP)
                .failedRuns(FailedRuns.RETRY);
    }

    public static void write(Path target, Path scratch) throws Exception {
        CompletableFuture<Boolean> saved = new CompletableFuture<>();
        try (LocalCluster cluster = LocalCluster.ofOne(scratch);
                ElectionRuntime runtime = ElectionRuntime.create()) {
            LeaseStore store = cluster.store(LocalCluster.ONLY);
            EtcdClient client = cluster.client(LocalCluster.ONLY);
            try {
                writeJobs(store, candidate(store, runtime, "leader", 3), saved);
                job(candidate(store, runtime, "follower", 1), "overdue").start((term, slot) -> {});
                // The leader cannot give way, because one of its runs does not return.
                eventually(
                        "the follower asks for a turn",
                        () -> KeyDump.of(client).stream()
                                .anyMatch(key -> key.key().endsWith("-p100")));
                Files.write(target.resolve("expected.txt"), describe(store));
                KeyDump.save(client, target.resolve("keys.jsonl"));
            } finally {
                saved.complete(true);
            }
        }
    }

    private static void writeJobs(LeaseStore store, Election leader, CompletableFuture<Boolean> saved)
            throws Exception {
        Jobs jobs = leader.jobs();
        job(leader, "done").start((term, slot) -> {});
        await(jobs, "done", job -> job.runs() == 1);

        LeaderSchedule requested = job(leader, "requested").start((term, slot) -> {});
        await(jobs, "requested", job -> job.runs() == 1);
        requested.close();
        jobs.runNow("requested").join();

        // The schedule is closed before its run fails, so the repetition stays in the record.
        CompletableFuture<LeaderSchedule> failing = new CompletableFuture<>();
        failing.complete(job(leader, "failed").start((term, slot) -> {
            failing.get().closeAsync();
            throw new IllegalStateException("no paper\tin tray 2 ü");
        }));
        await(jobs, "failed", job -> job.failures() == 1);

        job(leader, "paused").start((term, slot) -> jobs.pause("paused").get());
        await(jobs, "paused", job -> job.runs() == 1);

        CompletableFuture<Term> running = new CompletableFuture<>();
        job(leader, "cut off").start((term, slot) -> {
            running.complete(term);
            saved.join();
        });
        new StarterWork(store, ELECTION, WORK).publish(running.get());
    }

    /** Waits until the store has the job in this state. */
    public static JobStatus await(Jobs jobs, String name, Predicate<JobStatus> wanted) {
        return eventually(
                        "the job '" + name + "' is as wanted",
                        () -> jobs.list().join().stream()
                                .filter(job -> job.name().equals(name))
                                .findAny(),
                        job -> job.filter(wanted).isPresent())
                .orElseThrow();
    }

    /** What the library reports about the jobs. */
    public static List<String> describe(LeaseStore store) {
        return Jobs.of(store, ELECTION).list().join().stream()
                .map(JobStatus::toString)
                .toList();
    }
}
