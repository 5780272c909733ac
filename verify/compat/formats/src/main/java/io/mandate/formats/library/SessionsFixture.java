package io.mandate.formats.library;

import static io.mandate.formats.library.GuardedLedger.ELECTION;
import static io.mandate.formats.library.GuardedLedger.TOKEN;
import static io.mandate.testkit.Eventually.eventually;

import io.mandate.election.Term;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.TermText;
import io.mandate.formats.stores.Database;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Writes the fence of a {@link SessionGuard} in both of its states. The ledger has the line {@link #WRITTEN}. */
public final class SessionsFixture {
    public static final String WRITTEN = "released\n";

    /** The databases whose sessions can be guarded. */
    public enum Server {
        H2,
        POSTGRESQL,
        MARIADB,
        MYSQL;

        public Database open() throws Exception {
            return switch (this) {
                case H2 -> Database.h2();
                case POSTGRESQL -> Database.postgresql();
                case MARIADB -> Database.mariaDb();
                case MYSQL -> Database.mySql();
            };
        }
    }

    /** The states of a fence. */
    public enum State {
        /** The fence admits the sessions of its term, and none is open. */
        DRAINED(TOKEN),
        /** The fence's term has given up waiting for a session of its predecessor. On H2, a row marks that session. */
        RAISED(TOKEN + 1);

        private final long token;

        State(long token) {
            this.token = token;
        }

        /** The token of the fence's term. */
        public long token() {
            return token;
        }

        public Path tables(Server server, Path fixture) {
            return file(server, fixture, ".sql");
        }

        /** The file with the fence's term, as a value of {@code MANDATE_TERM}. */
        public Path term(Server server, Path fixture) {
            return file(server, fixture, "-term.txt");
        }

        private Path file(Server server, Path fixture, String ending) {
            return fixture.resolve((server + "-" + this).toLowerCase(Locale.ROOT) + ending);
        }
    }

    private SessionsFixture() {}

    public static void write(Server server, Path target) throws Exception {
        try (Database database = server.open();
                Terms terms = new Terms()) {
            database.createLedger();
            Term first = terms.of(ELECTION, State.DRAINED.token);
            append(SessionGuard.on(), database, first, WRITTEN);
            save(State.DRAINED, server, database, first, target);

            Term successor = terms.of(ELECTION, State.RAISED.token);
            SessionGuard.on().call(first, () -> {
                try (Connection open = JdbcJob.watch(database.source()).getConnection()) {
                    // A session is marked at its first statement.
                    Database.appendToLedger(open, "");
                    raise(database, successor);
                    save(State.RAISED, server, database, successor, target);
                }
                return first;
            });
        }
    }

    /** Adds a line to the ledger in a guarded session. */
    public static void append(SessionGuard guard, Database database, Term term, String line) throws Exception {
        guard.call(term, () -> {
            try (Connection connection = JdbcJob.watch(database.source()).getConnection()) {
                Database.appendToLedger(connection, line);
            }
            return line;
        });
    }

    /** A busy database can also exceed the timeout at another step, so the successor tries until its wait times out. */
    private static void raise(Database database, Term successor) {
        SessionGuard patient = SessionGuard.on().endStaleSessions(false).lockTimeout(Duration.ofSeconds(1));
        Supplier<String> takeOver = () -> {
            try {
                append(patient, database, successor, "too early\n");
                return "it has not waited";
            } catch (Exception failure) {
                return failure.toString();
            }
        };
        // On a thread of its own, because a nested call would be guarded under both terms.
        eventually(
                "the successor gives up waiting for the open session",
                () -> CompletableFuture.supplyAsync(takeOver, task -> new Thread(task, "successor").start())
                        .join(),
                outcome -> outcome.contains("could still commit"));
    }

    private static void save(State state, Server server, Database database, Term term, Path target) throws Exception {
        database.save(state.tables(server, target));
        Files.writeString(state.term(server, target), TermText.of(term) + "\n");
    }
}
