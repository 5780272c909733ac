package io.mandate.formats.library;

import static io.mandate.formats.library.GuardedJobsFixture.SLOT;

import io.mandate.election.Run;
import io.mandate.election.Term;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.job.NothingSentException;
import io.mandate.formats.stores.Database;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.sql.DataSource;

/**
 * Writes the rows of a guarded job that has had two transactions open at once, and those of a job whose pieces have
 * effects outside the database.
 */
public final class PiecesFixture {
    public static final String LANES = "lanes.sql";

    /** Has the pieces {@code charge 1} and {@code mail 1}. */
    public static final String EFFECTS = "effects.sql";

    /** The effects that the pieces have had, each with the key that another service has got for it. */
    public static final String KEYS = "effects.txt";

    /**
     * Has the piece {@code refused}, which has sent nothing, and {@code resent}, which was sent at a second attempt.
     */
    public static final String UNSENT = "unsent.sql";

    private PiecesFixture() {}

    public static void write(Path target) throws Exception {
        try (Database lanes = Database.postgresql();
                Database effects = Database.postgresql();
                Terms terms = new Terms()) {
            Term term = terms.of(GuardedLedger.ELECTION, GuardedLedger.TOKEN);
            lanes.execute("CREATE TABLE copies (lane INT NOT NULL)");
            runInLanes(lanes, term, 2);
            lanes.save(target.resolve(LANES));

            Files.write(target.resolve(KEYS), runWithEffects(effects, term, 1));
            effects.save(target.resolve(EFFECTS));
        }
    }

    /** Runs the job {@code copy}, which has so many transactions open at once. Each adds a row to {@code copies}. */
    public static void runInLanes(Database database, Term term, int lanes) throws Exception {
        DataSource watched = JdbcJob.watch(database.source());
        JdbcJob.guardedInPieces("copy", watched, (pieces, slot) -> insertNested(watched, 0, lanes))
                .run(new Run(term, "copy", SLOT, 1, false));
    }

    private static void insertNested(DataSource source, int lane, int lanes) throws Exception {
        if (lane == lanes) {
            return;
        }
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.executeUpdate("INSERT INTO copies VALUES (" + lane + ")");
            insertNested(source, lane + 1, lanes);
            connection.commit();
        }
    }

    /** Runs the job {@code notify}, which charges and mails so many customers. Returns the effects with their keys. */
    public static List<String> runWithEffects(Database database, Term term, int customers) throws Exception {
        List<String> effects = new ArrayList<>();
        JdbcJob.guardedInPieces("notify", database.source(), (pieces, slot) -> {
                    for (int customer = 1; customer <= customers; customer++) {
                        String charge = "charge " + customer;
                        String mail = "mail " + customer;
                        pieces.atLeastOnce(charge, key -> effects.add(charge + ": " + key));
                        pieces.atMostOnce(mail, key -> effects.add(mail + ": " + key));
                    }
                })
                .run(new Run(term, "notify", SLOT, 1, false));
        return effects;
    }

    public static void writeUnsent(Path target) throws Exception {
        try (Database database = Database.postgresql();
                Terms terms = new Terms()) {
            Term term = terms.of(GuardedLedger.ELECTION, GuardedLedger.TOKEN);
            mail(database, term, Set.of("refused", "resent"));
            mail(database, term, Set.of("refused"));
            database.save(target.resolve(UNSENT));
        }
    }

    /** Attempts the job {@code mail}, which sends nothing in the pieces that are named. Returns the sent ones. */
    public static List<String> mail(Database database, Term term, Set<String> unsent) throws Exception {
        List<String> sent = new ArrayList<>();
        try {
            JdbcJob.guardedInPieces("mail", database.source(), (pieces, slot) -> {
                        for (String piece : List.of("resent", "refused")) {
                            pieces.atMostOnce(piece, key -> {
                                if (unsent.contains(piece)) {
                                    throw new NothingSentException(new ConnectException());
                                }
                                sent.add(piece);
                            });
                        }
                    })
                    .run(new Run(term, "mail", SLOT, 1, false));
        } catch (NothingSentException expected) {
            // The next attempt goes on with that piece.
        }
        return sent;
    }
}
