package io.mandate.formats.library;

import static io.mandate.formats.library.JobsFixture.ELECTION;

import io.mandate.election.Election;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.Jobs;
import io.mandate.election.NumberedRun;
import io.mandate.election.store.LeaseStore;
import io.mandate.formats.node.KeyDump;
import io.mandate.formats.node.LocalCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Writes the record of a job with a history. Its slot has failed under the leader {@code first} and succeeded at the
 * second attempt. The leader {@code zweiter ü} has then made two requested runs.
 */
public final class HistoryFixture {
    public static final String JOB = "repeated";
    public static final int RUNS = 4;

    private HistoryFixture() {}

    public static void write(Path target, Path scratch) throws Exception {
        try (LocalCluster cluster = LocalCluster.ofOne(scratch);
                ElectionRuntime runtime = ElectionRuntime.create()) {
            LeaseStore store = cluster.store(LocalCluster.ONLY);
            Jobs jobs = Jobs.of(store, ELECTION);
            try (Election first = JobsFixture.candidate(store, runtime, "first", 1)) {
                JobsFixture.job(first, JOB).startRuns(run -> {
                    if (run.attempt() == 1) {
                        throw new IllegalStateException("no paper\tin tray 2 ü");
                    }
                });
                JobsFixture.await(jobs, JOB, job -> job.runs() == 2);
            }
            try (Election second = JobsFixture.candidate(store, runtime, "zweiter ü", 1)) {
                JobsFixture.job(second, JOB).startRuns(run -> {});
                runOnRequest(jobs);
                runOnRequest(jobs);
                // The leader's key must be saved too, so that a store with these keys gives larger tokens.
                Files.write(target.resolve("expected.txt"), describe(store));
                KeyDump.save(cluster.client(LocalCluster.ONLY), target.resolve("keys.jsonl"));
            }
        }
    }

    /** Requests a run of the job, and waits until the store has it. */
    public static void runOnRequest(Jobs jobs) {
        long before = jobs.status(JOB).join().runs();
        jobs.runNow(JOB).join();
        JobsFixture.await(jobs, JOB, job -> job.runs() > before);
    }

    /** What the library reports about the runs, the latest first. */
    public static List<String> describe(LeaseStore store) {
        return Jobs.of(store, ELECTION).history(JOB).join().stream()
                .map(NumberedRun::toString)
                .toList();
    }
}
