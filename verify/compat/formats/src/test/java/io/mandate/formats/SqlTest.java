package io.mandate.formats;

import static io.mandate.formats.library.GuardedLedger.ELECTION;
import static io.mandate.formats.library.GuardedLedger.RESULTS;
import static io.mandate.formats.library.GuardedLedger.TOKEN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.mandate.election.Term;
import io.mandate.election.TermEndedException;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.guard.jdbc.Enforcement;
import io.mandate.election.guard.jdbc.GuardFunctions;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.spi.TermText;
import io.mandate.formats.library.GuardedJobsFixture;
import io.mandate.formats.library.GuardedLedger;
import io.mandate.formats.library.SqlFixture;
import io.mandate.formats.library.Terms;
import io.mandate.formats.stores.Database;
import java.nio.file.Files;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The present guard goes on with the triggers, retentions, expiring fences, guarded jobs and named schemas that a
 * release has left in PostgreSQL.
 */
@Tag("integration")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SqlTest {
    /** A purge comes long before so many operations. */
    private static final int OPERATIONS_MAX = 1_000;

    private static Database ledgerOf(Release release) throws Exception {
        Database database = Database.postgresql();
        database.load(GuardedLedger.Kind.POSTGRESQL.in(release.fixture("guards")));
        return database;
    }

    @ParameterizedTest
    @EnumSource(from = "FOURTH")
    void theTriggersOfTheReleaseAdmitThePresentWritersAndCanBeReplacedAndRemoved(Release release) throws Exception {
        try (Database database = ledgerOf(release);
                Terms terms = new Terms()) {
            database.run(Files.readString(release.fixture("sql/" + SqlFixture.ENFORCEMENT)));
            GuardFunctions.install(database.source());
            String term = TermText.of(terms.of(ELECTION, TOKEN + 1));
            assertEnforced(database, term, "released");

            Enforcement enforcement = Enforcement.on("ledger").resource("ledger");
            enforcement.apply(database.source());
            assertEnforced(database, term, "present");

            enforcement.remove(database.source());
            assertThat(database.query("SELECT COUNT(*) FROM pg_trigger WHERE tgname LIKE 'mandate%'"))
                    .isEqualTo("0");
        }
    }

    private static void assertEnforced(Database database, String term, String triggers) throws Exception {
        assertThatExceptionOfType(SQLException.class)
                .isThrownBy(() -> database.execute("DELETE FROM ledger"))
                .extracting(SQLException::getSQLState)
                .isEqualTo(Enforcement.SQL_STATE);
        Writer.presentGuard(database.source(), false).once(term, "guard under " + triggers, "");
        new FunctionsWriter(database.source()).once(term, "functions under " + triggers, "");
        assertThat(database.ledger()).endsWith("guard under " + triggers + "\nfunctions under " + triggers + "\n");
    }

    @ParameterizedTest
    @EnumSource(from = "FOURTH")
    void operationsKeepTheRetentionWithWhichTheReleaseRecordedThem(Release release) throws Exception {
        try (Database database = ledgerOf(release);
                Terms terms = new Terms()) {
            Term term = terms.of(ELECTION, TOKEN + 1);
            JdbcGuard forgetful = JdbcGuard.on(database.source())
                    .resource("ledger")
                    .retention(Duration.ofDays(1), 1)
                    .build();
            int later = 0;
            do {
                forgetful.once(term, "later " + later++, connection -> "");
            } while (later < OPERATIONS_MAX && isRecorded(database, "later 0"));

            assertThat(isRecorded(database, "later 0")).as("after a purge").isFalse();
            RESULTS.forEach((id, result) ->
                    assertThat(forgetful.once(term, id, connection -> "twice")).isEqualTo(result));
        }
    }

    private static boolean isRecorded(Database database, String id) throws SQLException {
        return database.query("SELECT COUNT(*) FROM mandate_operation WHERE operation_id = '" + id + "'")
                .equals("1");
    }

    @ParameterizedTest
    @EnumSource(from = "FOURTH")
    void aPurgedFenceStillRefusesItsOldLockAndADueOneIsPurged(Release release) throws Exception {
        try (Database database = Database.postgresql()) {
            database.load(release.fixture("sql/" + SqlFixture.EXPIRY));
            Term old = TermText.parse(
                    release.lines("sql/" + SqlFixture.PURGED_TERM).get(0));
            JdbcGuard purged =
                    JdbcGuard.on(database.source()).resource("order-1").build();
            String rowsOfOrders = "SELECT COUNT(*) FROM mandate_fence WHERE resource <> ' horizon'";

            assertThatExceptionOfType(TermEndedException.class).isThrownBy(() -> purged.fence(old));
            assertThat(database.query(rowsOfOrders))
                    .as("the fence of order-2 and its entry")
                    .isEqualTo("2");
            GuardFunctions.purge(database.source());
            assertThat(database.query(rowsOfOrders)).isEqualTo("0");
        }
    }

    @ParameterizedTest
    @EnumSource(from = "FIFTH")
    void guardedJobsSkipTheRunsAndPiecesThatTheReleaseHasCommitted(Release release) throws Exception {
        try (Database database = Database.postgresql();
                Terms terms = new Terms()) {
            database.load(release.fixture("sql/" + GuardedJobsFixture.FILE));
            String released = database.ledger();
            Instant nextSlot = GuardedJobsFixture.SLOT.plusSeconds(1);
            assertThatExceptionOfType(StaleTokenException.class)
                    .isThrownBy(() -> GuardedJobsFixture.runWhole(database, terms.of(ELECTION, TOKEN - 1), nextSlot));
            Term term = terms.of(ELECTION, TOKEN + 1);

            GuardedJobsFixture.runWhole(database, term, GuardedJobsFixture.SLOT);
            GuardedJobsFixture.runInPieces(database, term, List.of(GuardedJobsFixture.DONE_PIECE, "next"));
            GuardedJobsFixture.runWhole(database, term, nextSlot);

            assertThat(database.ledger()).isEqualTo(released + "next\nnext on request\nwhole\nwhole on request\n");
        }
    }

    @ParameterizedTest
    @EnumSource(from = "FIFTH")
    void functionsGetNoSecondFenceInTheSchemaThatTheReleaseServes(Release release) throws Exception {
        try (Database database = Database.postgresql()) {
            database.newSchema("ops").load(release.fixture("sql/" + SqlFixture.NAMED_SCHEMA));
            Database served = database.newSchema("app");

            assertThatExceptionOfType(GuardException.class)
                    .isThrownBy(() -> GuardFunctions.install(served.source()))
                    .withMessageContaining("ops.mandate_fence");
            GuardFunctions.install(database.newSchema("tenant").source());
        }
    }
}
