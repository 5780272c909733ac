package io.mandate.formats.library;

import static io.mandate.formats.library.JobsFixture.ELECTION;

import io.mandate.election.Election;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.JobStatus;
import io.mandate.election.Jobs;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.job.JobPartition;
import io.mandate.election.store.LeaseStore;
import io.mandate.formats.node.KeyDump;
import io.mandate.formats.node.LocalCluster;
import io.mandate.formats.stores.Database;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Writes the keys and the rows of a guarded job in partitions, whose pieces add each tenant to the ledger. The
 * partition {@link #CUT_OFF} is still running, and has committed one piece. The others have finished the slot.
 */
public final class PartitionsFixture {
    public static final String JOB = "bill";
    public static final int COUNT = 3;
    public static final int CUT_OFF = 1;
    public static final String TABLES = "postgresql.sql";
    public static final List<String> TENANTS =
            IntStream.range(0, 12).mapToObj(number -> "tenant " + number).toList();

    private PartitionsFixture() {}

    public static void write(Path target, Path scratch) throws Exception {
        CompletableFuture<Boolean> committed = new CompletableFuture<>();
        CompletableFuture<Boolean> saved = new CompletableFuture<>();
        try (Database database = Database.postgresql();
                LocalCluster cluster = LocalCluster.ofOne(scratch);
                ElectionRuntime runtime = ElectionRuntime.create()) {
            database.createLedger();
            LeaseStore store = cluster.store(LocalCluster.ONLY);
            try {
                Election instance = JobsFixture.candidate(store, runtime, "released", 1);
                start(instance, database, partition -> {
                    if (partition.index() == CUT_OFF) {
                        committed.complete(true);
                        saved.join();
                    }
                });
                committed.get();
                JobsFixture.await(instance.jobs(), JOB, job -> job.runs() == COUNT - 1);
                Files.write(target.resolve("expected.txt"), describe(store));
                KeyDump.save(cluster.client(LocalCluster.ONLY), target.resolve("keys.jsonl"));
                database.save(target.resolve(TABLES));
            } finally {
                saved.complete(true);
            }
        }
    }

    /** Starts the job on a candidate. {@code afterPiece} is called after each piece, also after a skipped one. */
    public static void start(Election instance, Database database, Consumer<JobPartition> afterPiece) {
        JobsFixture.job(instance, JOB)
                .partitions(COUNT)
                .startRuns(JdbcJob.guardedPartitioned(JOB, database.source(), (partition, pieces, slot) -> {
                    for (String tenant : TENANTS) {
                        if (partition.owns(tenant)) {
                            pieces.once(tenant, connection -> Database.appendToLedger(connection, tenant + "\n"));
                            afterPiece.accept(partition);
                        }
                    }
                }));
    }

    /** What the library reports about the job, and then about each partition. */
    public static List<String> describe(LeaseStore store) {
        Jobs jobs = Jobs.of(store, ELECTION);
        return Stream.concat(jobs.list().join().stream(), jobs.partitions(JOB).join().stream())
                .map(JobStatus::toString)
                .toList();
    }
}
