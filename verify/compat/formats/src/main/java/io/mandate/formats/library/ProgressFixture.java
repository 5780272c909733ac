package io.mandate.formats.library;

import static io.mandate.formats.library.JobsFixture.ELECTION;
import static io.mandate.testkit.Eventually.eventually;

import io.mandate.election.Election;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.JobProgress;
import io.mandate.election.Jobs;
import io.mandate.election.LeaderSchedule;
import io.mandate.election.RunWork;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.store.LeaseStore;
import io.mandate.formats.node.KeyDump;
import io.mandate.formats.node.LocalCluster;
import io.mandate.formats.stores.Database;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Writes the records of jobs in pieces. Each constant names a job, and the lines that its records have. */
public final class ProgressFixture {
    /** {@code position-1} and {@code lost-1}: the run has lost the piece {@code mail}, and is in {@code charge}. */
    public static final String RUNNING = "running";

    /** {@code hand-overs-1}: the first attempt of each partition has stopped between two pieces. */
    public static final String HANDED_OVER = "handed over";

    /** {@code shared-request-1}: the slot has succeeded, and a run of all partitions is requested. */
    public static final String REQUESTED = "requested";

    public static final int PARTITIONS = 2;

    private ProgressFixture() {}

    public static void write(Path target, Path scratch) throws Exception {
        CompletableFuture<Boolean> saved = new CompletableFuture<>();
        try (Database database = Database.h2();
                LocalCluster cluster = LocalCluster.ofOne(scratch);
                ElectionRuntime runtime = ElectionRuntime.create()) {
            LeaseStore store = cluster.store(LocalCluster.ONLY);
            try {
                Election leader = JobsFixture.candidate(store, runtime, "leader", 1);
                writeRequest(leader);
                writeHandOvers(leader, database);
                writePosition(leader, database, saved);
                Files.write(target.resolve("expected.txt"), describe(store));
                KeyDump.save(cluster.client(LocalCluster.ONLY), target.resolve("keys.jsonl"));
            } finally {
                saved.complete(true);
            }
        }
    }

    public static LeaderSchedule startPartitioned(Election instance, String name, RunWork work) {
        return JobsFixture.job(instance, name).partitions(PARTITIONS).startRuns(work);
    }

    private static void writeRequest(Election leader) {
        try (LeaderSchedule _ = startPartitioned(leader, REQUESTED, run -> {})) {
            JobsFixture.await(leader.jobs(), REQUESTED, job -> job.runs() == PARTITIONS);
        }
        leader.jobs().runNow(REQUESTED).join();
    }

    /** The runs have no last piece, so they end only when their schedule is closed. */
    private static void writeHandOvers(Election leader, Database database) {
        RunWork endless = JdbcJob.guardedPartitioned(HANDED_OVER, database.source(), (partition, pieces, slot) -> {
            for (int piece = 0; ; piece++) {
                pieces.atLeastOnce("piece " + piece, key -> Thread.sleep(100));
            }
        });
        try (LeaderSchedule _ = startPartitioned(leader, HANDED_OVER, endless)) {
            JobsFixture.await(leader.jobs(), HANDED_OVER, job -> job.running().isPresent());
            eventually(
                    "all partitions have done a piece",
                    () -> leader.jobs().progress(HANDED_OVER).join().runs(),
                    runs -> runs.stream().filter(run -> run.piecesDone() > 0).count() == PARTITIONS);
        }
    }

    private static void writePosition(Election leader, Database database, CompletableFuture<Boolean> saved) {
        JobsFixture.job(leader, RUNNING)
                .startRuns(JdbcJob.guardedInPieces(RUNNING, database.source(), (pieces, slot) -> {
                    loseMail(pieces);
                    pieces.atLeastOnce("charge", key -> saved.join());
                }));
        JobsFixture.await(leader.jobs(), RUNNING, job -> job.running().isPresent());
        eventually(
                "the position is noted",
                () -> leader.jobs().progress(RUNNING).join().runs(),
                runs -> runs.stream().map(JobProgress.Running::piece).anyMatch("charge"::equals));
    }

    private static void loseMail(JdbcJob.JdbcPieces pieces) {
        try {
            pieces.atMostOnce("mail", key -> {
                throw new IllegalStateException("no answer");
            });
        } catch (IllegalStateException expected) {
            // The run goes on without the piece.
        }
    }

    /** What the library reports about each job and its progress. */
    public static List<String> describe(LeaseStore store) {
        Jobs jobs = Jobs.of(store, ELECTION);
        return jobs.list().join().stream()
                .map(job -> job + " " + jobs.progress(job.name()).join())
                .toList();
    }
}
