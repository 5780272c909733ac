package io.mandate.formats.library;

import static io.mandate.formats.library.JobsFixture.ELECTION;
import static io.mandate.formats.library.JobsFixture.await;
import static io.mandate.formats.library.JobsFixture.job;
import static io.mandate.testkit.Eventually.eventually;

import io.mandate.election.Election;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.JobStatus;
import io.mandate.election.Jobs;
import io.mandate.election.LeaderSchedule;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.store.LeaseStore;
import io.mandate.formats.node.KeyDump;
import io.mandate.formats.node.LocalCluster;
import io.mandate.formats.stores.Database;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Writes the records of jobs with unfinished slots. Each constant names a job, and the line that its record has. */
public final class UnfinishedFixture {
    /** {@code tally-1}: the slot has failed once. */
    public static final String FAILED = "failed";

    /** {@code given-up-1}: the slot has failed at its only attempt. */
    public static final String GIVEN_UP = "given up";

    /** {@code retries-1}: an operator has asked to retry a slot that was given up. */
    public static final String RETRIED = "retried";

    /** {@code extras-1}: the slot has succeeded, and a requested run has failed once. */
    public static final String EXTRA = "extra";

    /** {@code waits-1}: the run has not begun its work, because the job {@code holding} has the only connection. */
    public static final String WAITING = "waiting";

    private UnfinishedFixture() {}

    public static void write(Path target, Path scratch) throws Exception {
        CompletableFuture<Boolean> saved = new CompletableFuture<>();
        try (Database database = Database.h2();
                LocalCluster cluster = LocalCluster.ofOne(scratch);
                ElectionRuntime runtime = ElectionRuntime.create()) {
            LeaseStore store = cluster.store(LocalCluster.ONLY);
            try {
                Election leader = JobsFixture.candidate(store, runtime, "leader", 1);
                writeWait(leader, database, saved);
                writeFailures(leader);
                Files.write(target.resolve("expected.txt"), describe(store));
                KeyDump.save(cluster.client(LocalCluster.ONLY), target.resolve("keys.jsonl"));
            } finally {
                saved.complete(true);
            }
        }
    }

    private static void writeWait(Election leader, Database database, CompletableFuture<Boolean> saved)
            throws Exception {
        JdbcJob.limitTransactions(database.source(), 1);
        CompletableFuture<Boolean> holds = new CompletableFuture<>();
        job(leader, "holding").startRuns(JdbcJob.guarded("holding", database.source(), (connection, slot) -> {
            holds.complete(true);
            saved.join();
        }));
        holds.get();
        job(leader, WAITING).startRuns(JdbcJob.guarded(WAITING, database.source(), (connection, slot) -> {}));
        await(leader.jobs(), WAITING, job -> job.running().isPresent());
        eventually(
                "the wait is recorded",
                () -> leader.jobs().unfinished(WAITING).join().waitsForConnection());
    }

    private static void writeFailures(Election leader) {
        Jobs jobs = leader.jobs();
        failAndClose(leader, FAILED, false);
        await(jobs, FAILED, job -> job.failures() == 1);

        giveUp(leader, GIVEN_UP);
        jobs.retry(RETRIED, giveUp(leader, RETRIED).lastRun().orElseThrow().slot())
                .join();

        failAndClose(leader, EXTRA, true);
        await(jobs, EXTRA, job -> job.runs() == 1);
        jobs.runNow(EXTRA).join();
        await(jobs, EXTRA, job -> job.failures() == 1);
    }

    /**
     * Starts a job whose first requested, or else whose first scheduled run fails. Its schedule is closed before that,
     * so the next attempt stays in the record.
     */
    public static void failAndClose(Election candidate, String name, boolean requested) {
        CompletableFuture<LeaderSchedule> schedule = new CompletableFuture<>();
        schedule.complete(job(candidate, name).startRuns(run -> {
            if (run.requested() == requested) {
                var _ = schedule.get().closeAsync();
                throw new IllegalStateException("no paper");
            }
        }));
    }

    private static JobStatus giveUp(Election leader, String name) {
        LeaderSchedule schedule = job(leader, name).attemptsMax(1).startRuns(run -> {
            throw new IllegalStateException("no paper");
        });
        try (schedule) {
            return await(leader.jobs(), name, job -> job.failures() == 1);
        }
    }

    /** What the library reports about each job and its unfinished slots. */
    public static List<String> describe(LeaseStore store) {
        Jobs jobs = Jobs.of(store, ELECTION);
        return jobs.list().join().stream()
                .map(job -> job + " " + jobs.unfinished(job.name()).join())
                .toList();
    }
}
