package io.mandate.formats;

import static io.mandate.formats.library.GuardedLedger.ELECTION;
import static io.mandate.formats.library.SessionsFixture.WRITTEN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.mandate.election.Term;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.TermText;
import io.mandate.formats.library.SessionsFixture;
import io.mandate.formats.library.SessionsFixture.Server;
import io.mandate.formats.library.SessionsFixture.State;
import io.mandate.formats.stores.Database;
import io.mandate.testkit.internal.StoppedTerm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The present {@link SessionGuard} goes on with the fence that a release has left drained or raised. */
@Tag("integration")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SessionsTest {
    /** The bit of {@code mandate_fence.version} that says that a fence is raised. */
    private static final long RAISED_BIT = 1 << 19;

    static Stream<Arguments> embedded() {
        return fixtures(Server.H2, Server.POSTGRESQL);
    }

    static Stream<Arguments> onServers() {
        return fixtures(Server.MARIADB, Server.MYSQL);
    }

    private static Stream<Arguments> fixtures(Server... servers) {
        return Release.SIXTH
                .andLater()
                .flatMap(release -> Stream.of(servers)
                        .flatMap(server ->
                                Stream.of(State.values()).map(state -> Arguments.of(release, server, state))));
    }

    @Tag("servers")
    @ParameterizedTest
    @MethodSource("onServers")
    void theSameHoldsOnOtherServers(Release release, Server server, State state) throws Exception {
        onlyTheTermOfTheFenceAndLaterOnesAreAdmitted(release, server, state);
    }

    @ParameterizedTest
    @MethodSource("embedded")
    void onlyTheTermOfTheFenceAndLaterOnesAreAdmitted(Release release, Server server, State state) throws Exception {
        Path fixture = release.fixture("sessions");
        Term own = TermText.parse(Files.readString(state.term(server, fixture)).strip());
        try (Database byOwn = server.open();
                Database bySuccessor = server.open()) {
            goOn(byOwn, server, state, fixture, own);
            goOn(bySuccessor, server, state, fixture, other(state.token() + 1));

            assertRefused(bySuccessor, own);
        }
    }

    /** Loads the fixture, and has a term write under it, which must leave the fence drained and no session marked. */
    private static void goOn(Database database, Server server, State state, Path fixture, Term term) throws Exception {
        database.load(state.tables(server, fixture));
        assertThat(isRaised(database)).as("raised by the release").isEqualTo(state == State.RAISED);
        assertThat(marks(database)).isEqualTo(server == Server.H2 && state == State.RAISED ? "1" : "0");
        assertRefused(database, other(state.token() - 1));
        assertRefused(database, other(state.token()));

        SessionsFixture.append(SessionGuard.on(), database, term, "present\n");

        assertThat(database.ledger()).isEqualTo(WRITTEN + "present\n");
        assertThat(isRaised(database)).as("raised afterwards").isFalse();
        assertThat(marks(database)).as("the rows that mark sessions").isEqualTo("0");
    }

    /** A term that has not written the fixture, also if it has the fence's token. */
    private static Term other(long token) {
        return StoppedTerm.of(
                ELECTION, "writer", token, new TermOrigin(token, TermOrigin.writer(1, 0), token, List.of()));
    }

    private static boolean isRaised(Database database) throws SQLException {
        String version =
                database.query("SELECT version FROM mandate_fence WHERE resource = 'sessions/" + ELECTION + "'");
        return (Long.parseLong(version) & RAISED_BIT) != 0;
    }

    private static String marks(Database database) throws SQLException {
        return database.query("SELECT COUNT(*) FROM mandate_operation");
    }

    private static void assertRefused(Database database, Term stale) {
        assertThatExceptionOfType(SQLException.class)
                .isThrownBy(() -> SessionsFixture.append(SessionGuard.on(), database, stale, "stale\n"))
                .extracting(SQLException::getSQLState)
                .isEqualTo("MN001");
    }
}
