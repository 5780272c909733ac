package io.mandate.formats.library;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.election.Election;
import io.mandate.election.ElectionBuilder;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.FailedRuns;
import io.mandate.election.LeaderSchedule;
import io.mandate.election.MissedRuns;
import io.mandate.election.Schedule;
import io.mandate.election.ScheduleBuilder;
import io.mandate.election.Term;
import io.mandate.election.spi.TermText;
import io.mandate.election.store.LeaseStore;
import io.mandate.formats.node.KeyDump;
import io.mandate.formats.node.LocalCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.concurrent.CompletableFuture;

/**
 * Writes the keys that changes of a deployment leave in a store:
 *
 * <ul>
 *   <li>The move {@code rename} has made {@code invoices/eu} of {@code billing}, with its job {@code done}.
 *   <li>The move {@code after-restore} has raised the tokens of {@code restored}, whose leader has an essential weight.
 *   <li>The job {@code changed} of {@code reports} has a new schedule, and still owes slots of its former one.
 * </ul>
 */
public final class ChangesFixture {
    /** The last term of {@code billing}, as a value of {@code MANDATE_TERM}. */
    public static final String TERM_BEFORE_RENAME = "term-before-rename.txt";

    /** The same for the first term of {@code restored} after its move. */
    public static final String TERM_AFTER_RESTORE = "term-after-restore.txt";

    /** The former schedule of the job {@code changed} has this period. */
    public static final Duration FORMER_PERIOD = Duration.ofSeconds(1);

    /** The job {@code changed} owes at least so many slots. */
    public static final int OWED_SLOTS_MIN = 3;

    private ChangesFixture() {}

    public static ElectionBuilder election(LeaseStore store, ElectionRuntime runtime, String name, String candidate) {
        return Election.on(store)
                .runtime(runtime)
                .name(name)
                .candidate(candidate)
                .ttl(Duration.ofHours(1));
    }

    /** The job {@code changed} with its new schedule, which has no slot for a long time. */
    public static ScheduleBuilder changedJob(Election reports) {
        return changedJob(reports, Schedule.cron("0 0 29 2 *", ZoneOffset.UTC));
    }

    private static ScheduleBuilder changedJob(Election reports, Schedule schedule) {
        return reports.schedule(schedule)
                .name("changed")
                .missedRuns(MissedRuns.CATCH_UP)
                .failedRuns(FailedRuns.RETRY);
    }

    public static void write(Path target, Path scratch) throws Exception {
        CompletableFuture<Boolean> saved = new CompletableFuture<>();
        try (LocalCluster cluster = LocalCluster.ofOne(scratch);
                ElectionRuntime runtime = ElectionRuntime.create()) {
            LeaseStore store = cluster.store(LocalCluster.ONLY);
            try {
                Files.writeString(target.resolve(TERM_BEFORE_RENAME), rename(store, runtime) + "\n");
                Files.writeString(target.resolve(TERM_AFTER_RESTORE), raiseTokens(store, runtime) + "\n");
                changeSchedule(election(store, runtime, "reports", "released").join(), saved);
                KeyDump.save(cluster.client(LocalCluster.ONLY), target.resolve("keys.jsonl"));
            } finally {
                saved.complete(true);
            }
        }
    }

    private static String rename(LeaseStore store, ElectionRuntime runtime) throws Exception {
        CompletableFuture<String> last = new CompletableFuture<>();
        try (Election billing = election(store, runtime, "billing", "released").join()) {
            JobsFixture.job(billing, "done").start((term, slot) -> last.complete(TermText.of(term)));
            JobsFixture.await(billing.jobs(), "done", job -> job.runs() == 1);
        }
        election(store, runtime, "invoices/eu", "released")
                .move("rename")
                .formerName("billing")
                .run();
        return last.get();
    }

    private static String raiseTokens(LeaseStore store, ElectionRuntime runtime) throws InterruptedException {
        ElectionBuilder restored = election(store, runtime, "restored", "preferred");
        restored.move("after-restore").run();
        return TermText.of(work(restored.priority(5).weight(1, 1).join()));
    }

    /** Returns the first term of work for every term. Only such a campaign has a weight. */
    public static Term work(Election candidate) {
        CompletableFuture<Term> first = new CompletableFuture<>();
        candidate.runInEveryTerm(term -> {
            first.complete(term);
            term.resignRequested().get();
        });
        return first.join();
    }

    /** The first owed slot does not return, so the others stay in the record. */
    private static void changeSchedule(Election reports, CompletableFuture<Boolean> saved) throws Exception {
        LeaderSchedule former =
                changedJob(reports, Schedule.fixedRate(FORMER_PERIOD)).start((term, slot) -> {});
        JobsFixture.await(reports.jobs(), "changed", job -> job.runs() > 0);
        former.close();
        Instant owing = Instant.now().plus(FORMER_PERIOD.multipliedBy(OWED_SLOTS_MIN));
        eventually("slots are due", () -> Instant.now().isAfter(owing));

        changedJob(reports).start((term, slot) -> saved.join());
        JobsFixture.await(reports.jobs(), "changed", job -> job.running().isPresent());
    }
}
