package io.mandate.formats;

import static io.mandate.formats.Writer.REFUSED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchException;

import io.mandate.election.guard.jdbc.GuardFunctions;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.spi.TermText;
import io.mandate.formats.library.SqlFixture;
import io.mandate.formats.stores.Database;
import io.mandate.formats.stores.HttpStore;
import io.mandate.formats.stores.ObjectProtocol;
import io.mandate.testkit.internal.StoppedTerm;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The guards and SQL functions of the latest release and the present ones write one resource in turn, as during an
 * upgrade.
 */
@Tag("servers")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class GuardsBesideReleaseTest {
    private static final long MOVED = 5_000_000_000_000_001L;

    enum Server {
        POSTGRESQL,
        MARIADB,
        MYSQL;

        /** A new database with an empty ledger. */
        Database open() throws Exception {
            Database database = switch (this) {
                case POSTGRESQL -> Database.postgresql();
                case MARIADB -> Database.mariaDb();
                case MYSQL -> Database.mySql();
            };
            database.createLedger();
            return database;
        }

        void installFunctionsOf(Release release, Database database) throws Exception {
            String script = SqlFixture.scriptOf(this == POSTGRESQL ? GuardFunctions.POSTGRESQL : GuardFunctions.MYSQL);
            database.run(Files.readString(release.fixture("sql/" + script)));
        }
    }

    /** How a program writes to a database. */
    enum Way {
        GUARD,
        GUARD_IN_CALLERS_TRANSACTION,
        FUNCTIONS;

        Writer ofRelease(Server server, Database database) throws Exception {
            if (this != FUNCTIONS) {
                return Writer.releasedGuard(database.source(), this != GUARD);
            }
            server.installFunctionsOf(Release.LATEST, database);
            return new FunctionsWriter(database.source());
        }

        Writer ofToday(Database database) {
            if (this != FUNCTIONS) {
                return Writer.presentGuard(database.source(), this != GUARD);
            }
            GuardFunctions.install(database.source());
            return new FunctionsWriter(database.source());
        }
    }

    /** Each way of the release with each present one. A database has only one set of functions. */
    static Stream<Arguments> pairs() {
        return Stream.of(Way.values())
                .flatMap(released -> Stream.of(Way.values())
                        .filter(present -> released != Way.FUNCTIONS || present != Way.FUNCTIONS)
                        .flatMap(present ->
                                Stream.of(Server.values()).map(server -> Arguments.of(server, released, present))));
    }

    /** A database keeps the functions that any release has installed in it. */
    static Stream<Arguments> releasesWithFunctions() {
        return Release.FOURTH
                .andLater()
                .flatMap(release -> Stream.of(Server.values()).map(server -> Arguments.of(server, release)));
    }

    static Stream<Arguments> latestFunctions() {
        return Stream.of(Server.values()).map(server -> Arguments.of(server, Release.LATEST));
    }

    @Test
    void onAFile(@TempDir Path directory) throws Exception {
        writeInTurn(directory.resolve("ledger").toUri());
    }

    @Test
    void onAnObject() throws Exception {
        try (HttpStore server = new HttpStore(new ObjectProtocol())) {
            writeInTurn(server.uri().resolve("/ledger"));
        }
    }

    @ParameterizedTest(name = "{0}: the released {1} beside the present {2}")
    @MethodSource("pairs")
    void onADatabase(Server server, Way ofReleased, Way ofToday) throws Exception {
        try (Database database = server.open()) {
            Writer released = ofReleased.ofRelease(server, database);
            Writer present = ofToday.ofToday(database);

            writeInTurn(released, present);
            assertThat(database.ledger()).isEqualTo("a\nb\nmoved\n");

            assertEnded(released, 2, MOVED + 1, () -> present.once(term(2, MOVED + 2), "c", "successor"));
            assertEnded(present, 2, MOVED + 3, () -> released.once(term(2, MOVED + 4), "d", "successor"));
            assertThat(database.ledger()).isEqualTo("a\nb\nmoved\nc\nd\n");
        }
    }

    /** The marks of sessions are locks of the server, so no fixture has them. */
    @ParameterizedTest
    @EnumSource
    void sessionGuardsEndEachOthersSessions(Server server) throws Exception {
        try (Database database = server.open()) {
            Writer released = Writer.sessionGuard(ReleasedJars.LOADER, database.source());
            Writer present = Writer.sessionGuard(getClass().getClassLoader(), database.source());

            assertSessionEnded(released, 5, () -> present.once(term(1, 6), "a", "successor"));
            assertSessionEnded(present, 7, () -> released.once(term(1, 8), "b", "successor"));

            assertThat(database.ledger()).isEqualTo("a\nb\n");
        }
    }

    /** The frozen session has not written, so only its mark can make the successor end it. */
    private static void assertSessionEnded(Writer frozen, long token, Callable<String> successor) throws Exception {
        FutureTask<String> takeOver = new FutureTask<>(successor);
        Exception outcome = catchException(() -> frozen.once(term(1, token), "frozen", connection -> {
            Writer.readIn(connection);
            // On a thread of its own, because a nested call would be guarded under both terms.
            CompletableFuture.runAsync(takeOver, task -> new Thread(task, "successor").start())
                    .join();
            Writer.appendTo(connection, "frozen");
            return "frozen";
        }));

        assertThat(takeOver)
                .as("the successor of the writer that ended with %s", outcome)
                .isDone();
        assertThat(takeOver.get()).isEqualTo("successor");
        assertThat(outcome).hasCauseInstanceOf(SQLException.class);
    }

    @ParameterizedTest(name = "{0}: those of {1}")
    @MethodSource("latestFunctions")
    void thePresentFunctionsAreInstalledOverThoseOfARelease(Server server, Release release) throws Exception {
        try (Database installed = server.open();
                Database migrated = server.open()) {
            upgradeFunctions(server, release, installed, () -> GuardFunctions.install(installed.source()));
            GuardFunctions present = server == Server.POSTGRESQL ? GuardFunctions.POSTGRESQL : GuardFunctions.MYSQL;
            upgradeFunctions(server, release, migrated, () -> migrated.run(present.script()));
        }
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}: those of {1}")
    @MethodSource("releasesWithFunctions")
    void theyAreInstalledOverThoseOfEveryRelease(Server server, Release release) throws Exception {
        thePresentFunctionsAreInstalledOverThoseOfARelease(server, release);
    }

    private interface Installation {
        void run() throws SQLException;
    }

    /**
     * The installation comes while a transaction that has passed the released fence is frozen. On MySQL it comes after
     * that transaction, because MySQL replaces no procedure that an open transaction has called.
     */
    private static void upgradeFunctions(Server server, Release release, Database database, Installation installation)
            throws Exception {
        server.installFunctionsOf(release, database);
        Writer functions = new FunctionsWriter(database.source());
        functions.once(term(1, 5), "a", "released");

        Callable<String> upgradedSuccessor = () -> {
            installation.run();
            return functions.once(term(1, 7), "b", "successor");
        };
        if (server == Server.MYSQL) {
            assertThat(upgradedSuccessor.call()).isEqualTo("successor");
        } else {
            assertEnded(functions, 1, 6, upgradedSuccessor);
        }

        assertThat(functions.once(term(1, 6), "c", "stale")).isEqualTo(REFUSED);
        assertThat(functions.once(term(1, 7), "a", "again")).isEqualTo("released");
        assertThat(database.ledger()).isEqualTo("a\nb\n");
    }

    private static String term(int counter, long token) {
        return term(counter, token, token);
    }

    /** Terms of one counter and token differ in their random bits. */
    private static String term(int counter, long token, long random) {
        TermOrigin origin = new TermOrigin(token, TermOrigin.writer(counter, random), token, List.of());
        return TermText.of(StoppedTerm.of(GuardWriter.ELECTION, "writer", token, origin));
    }

    private static void writeInTurn(URI resource) throws Exception {
        writeInTurn(Writer.releasedGuard(resource, false), Writer.presentGuard(resource, false));
    }

    private static void writeInTurn(Writer released, Writer present) throws Exception {
        assertThat(present.once(term(1, 5), "a", "present")).isEqualTo("present");
        assertThat(released.once(term(1, 4), "b", "stale")).isEqualTo(REFUSED);
        assertThat(released.once(term(1, 5, 99), "b", "stale"))
                .as("another term with the same token")
                .isEqualTo(REFUSED);
        assertThat(released.once(term(1, 5), "b", "released")).isEqualTo("released");
        assertThat(present.once(term(1, 5, 99), "c", "stale"))
                .as("another term with the same token")
                .isEqualTo(REFUSED);
        assertThat(present.once(term(1, 5), "a", "again")).as("the same term").isEqualTo("present");

        assertThat(released.once(term(1, 6), "a", "again")).isEqualTo("present");
        assertThat(present.once(term(1, 5), "c", "stale")).isEqualTo(REFUSED);
        assertThat(present.once(term(1, 7), "b", "again")).isEqualTo("released");
        assertThat(released.once(term(1, 6), "c", "stale")).isEqualTo(REFUSED);

        assertThat(present.once(term(2, MOVED), "moved", "present")).isEqualTo("present");
        assertThat(released.once(term(1, 8), "c", "stale")).isEqualTo(REFUSED);
    }

    /**
     * The work of the frozen writer lasts until its successor has returned, so the successor can write only if it ends
     * that transaction. The frozen writer then fails or is refused.
     */
    private static void assertEnded(Writer frozen, int counter, long token, Callable<String> successor)
            throws Exception {
        FutureTask<String> takeOver = new FutureTask<>(successor);
        Exception outcome = catchException(() -> {
            String result = frozen.once(term(counter, token), "frozen " + token, connection -> {
                Writer.appendTo(connection, "frozen");
                takeOver.run();
                return "frozen";
            });
            assertThat(result).isEqualTo(REFUSED);
        });

        assertThat(takeOver)
                .as("the successor of the writer that ended with %s", outcome)
                .isDone();
        assertThat(takeOver.get()).isEqualTo("successor");
    }
}
