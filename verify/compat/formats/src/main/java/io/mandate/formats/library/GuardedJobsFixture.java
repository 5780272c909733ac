package io.mandate.formats.library;

import io.mandate.election.Run;
import io.mandate.election.Term;
import io.mandate.election.job.JdbcJob;
import io.mandate.formats.stores.Database;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/**
 * Writes the rows of two guarded jobs, each with a scheduled and a requested run of one slot. The runs of {@code whole}
 * have committed. Those of {@code long} have committed their piece {@link #DONE_PIECE}. Each commit has added a line to
 * the ledger.
 */
public final class GuardedJobsFixture {
    public static final String FILE = "guarded-jobs.sql";
    public static final Instant SLOT = Instant.parse("2027-01-01T02:30:00.250Z");
    public static final String DONE_PIECE = "customer/1 ü";

    private GuardedJobsFixture() {}

    public static void write(Path target) throws Exception {
        try (Database database = Database.postgresql();
                Terms terms = new Terms()) {
            database.createLedger();
            Term term = terms.of(GuardedLedger.ELECTION, GuardedLedger.TOKEN);
            runWhole(database, term, SLOT);
            runInPieces(database, term, List.of(DONE_PIECE));
            database.save(target.resolve(FILE));
        }
    }

    /** Makes the scheduled and the requested run of the job {@code whole}. */
    public static void runWhole(Database database, Term term, Instant slot) throws Exception {
        for (boolean requested : List.of(false, true)) {
            JdbcJob.guarded(
                            "whole",
                            database.source(),
                            (connection, due) -> Database.appendToLedger(connection, line("whole", requested)))
                    .run(new Run(term, "whole", slot, 1, requested));
        }
    }

    /** The same for the job {@code long} and {@link #SLOT}. */
    public static void runInPieces(Database database, Term term, List<String> names) throws Exception {
        for (boolean requested : List.of(false, true)) {
            JdbcJob.guardedInPieces("long", database.source(), (pieces, due) -> {
                        for (String name : names) {
                            pieces.once(name, connection -> Database.appendToLedger(connection, line(name, requested)));
                        }
                    })
                    .run(new Run(term, "long", SLOT, 1, requested));
        }
    }

    private static String line(String work, boolean requested) {
        return work + (requested ? " on request\n" : "\n");
    }
}
