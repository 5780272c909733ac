package io.mandate.formats;

import static io.mandate.formats.library.GuardedLedger.ELECTION;
import static io.mandate.formats.library.GuardedLedger.TOKEN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Term;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.formats.library.PiecesFixture;
import io.mandate.formats.library.Terms;
import io.mandate.formats.stores.Database;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The present guarded jobs go on with the lanes of a release, and with its pieces for outside effects. */
@Tag("integration")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PiecesTest {
    @ParameterizedTest
    @EnumSource(from = "SIXTH")
    void aSuccessorShutsTheReleaseOutOfAllItsLanesAndUsesTheSameOnes(Release release) throws Exception {
        try (Database database = Database.postgresql();
                Terms terms = new Terms()) {
            database.load(release.fixture("sql/" + PiecesFixture.LANES));
            assertThatThrownBy(() -> PiecesFixture.runInLanes(database, terms.of(ELECTION, TOKEN - 1), 1))
                    .isInstanceOf(StaleTokenException.class);
            Term successor = terms.of(ELECTION, TOKEN + 1);
            String takenOver = "job/copy " + successor.token() + ", lane-1/job/copy " + successor.token();

            PiecesFixture.runInLanes(database, successor, 1);
            assertThat(fences(database)).as("after a run in one lane").isEqualTo(takenOver);

            PiecesFixture.runInLanes(database, successor, 2);
            assertThat(fences(database)).as("after a run in two lanes").isEqualTo(takenOver);
            assertThat(database.query("SELECT COUNT(*) FROM copies")).isEqualTo("5");
        }
    }

    private static String fences(Database database) throws SQLException {
        return database.query("SELECT string_agg(resource || ' ' || token, ', ' ORDER BY resource) FROM mandate_fence");
    }

    @ParameterizedTest
    @EnumSource(from = "SIXTH")
    void effectsThatTheReleaseHasRecordedAreNeitherRepeatedNorInDoubt(Release release) throws Exception {
        try (Database database = Database.postgresql();
                Terms terms = new Terms()) {
            database.load(release.fixture("sql/" + PiecesFixture.EFFECTS));

            assertThat(PiecesFixture.runWithEffects(database, terms.of(ELECTION, TOKEN + 1), 2))
                    .map(effect -> effect.replaceFirst(":.*", ""))
                    .containsExactly("charge 2", "mail 2");

            // A piece in doubt would have got its second record from the present term.
            assertThat(database.query("SELECT COUNT(*) FROM mandate_operation WHERE token > " + TOKEN))
                    .as("the records of charge 2, of mail 2 and of its end")
                    .isEqualTo("3");
        }
    }

    @ParameterizedTest
    @EnumSource(from = "SEVENTH")
    void onlyThePieceOfWhichTheReleaseHasSentNothingIsSent(Release release) throws Exception {
        try (Database database = Database.postgresql();
                Terms terms = new Terms()) {
            Path fixture = release.fixture("sql/" + PiecesFixture.UNSENT);
            assertThat(fixture).content().contains("not-sent-1", "sent-again-1");
            database.load(fixture);

            assertThat(PiecesFixture.mail(database, terms.of(ELECTION, TOKEN + 1), Set.of()))
                    .containsExactly("refused");
        }
    }

    /** Another service knows by the key that a repeated piece is the one that the release has begun. */
    @ParameterizedTest
    @EnumSource(from = "SIXTH")
    void anEffectHasTheKeyThatTheReleaseGaveIt(Release release) throws Exception {
        try (Database database = Database.postgresql();
                Terms terms = new Terms()) {
            assertThat(PiecesFixture.runWithEffects(database, terms.of(ELECTION, TOKEN + 1), 1))
                    .hasSize(2)
                    .isEqualTo(release.lines("sql/" + PiecesFixture.KEYS));
        }
    }
}
