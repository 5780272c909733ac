package io.mandate.formats;

import static io.mandate.formats.library.GuardedLedger.ELECTION;
import static io.mandate.formats.library.GuardedLedger.RESULTS;
import static io.mandate.formats.library.GuardedLedger.TOKEN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.mandate.election.Term;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.guard.WrongElectionException;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.spi.TermText;
import io.mandate.formats.library.GuardedLedger;
import io.mandate.formats.library.Terms;
import io.mandate.testkit.internal.StoppedTerm;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The present guards take over the files, objects, tables, documents and topics of a release. */
@Tag("integration")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class GuardsTest {
    private static final String WRITTEN = "first\ninvoice 1 ü\ninvoice 2\n";

    static Stream<Arguments> embedded() {
        return fixtures(false);
    }

    static Stream<Arguments> onServers() {
        return fixtures(true);
    }

    private static Stream<Arguments> fixtures(boolean needsServer) {
        return Stream.of(GuardedLedger.Kind.values())
                .filter(kind -> kind.needsServer() == needsServer)
                .flatMap(kind -> kind.since().andLater().map(release -> Arguments.of(release, kind)));
    }

    @Tag("servers")
    @ParameterizedTest
    @MethodSource("onServers")
    void theSameHoldsOnOtherServers(Release release, GuardedLedger.Kind kind, @TempDir Path scratch) throws Exception {
        theContentTheFenceAndTheOperationsAreKept(release, kind, scratch);
    }

    @ParameterizedTest
    @MethodSource("embedded")
    void theContentTheFenceAndTheOperationsAreKept(Release release, GuardedLedger.Kind kind, @TempDir Path scratch)
            throws Exception {
        try (GuardedLedger<?> ledger = GuardedLedger.open(kind, release.fixture("guards"), scratch);
                Terms terms = new Terms()) {
            assertThat(ledger.text()).isEqualTo(WRITTEN);
            assertRefused(ledger, terms.of(ELECTION, TOKEN - 1), TOKEN);

            if (release.isAtLeast(Release.FOURTH)) {
                assertKnowsItsWriter(ledger, GuardedLedger.writerOf(kind, release.fixture("guards")));
            }

            Term next = terms.of(ELECTION, TOKEN + 1);
            // The objects of the first release have only a token.
            if (release != Release.FIRST || kind != GuardedLedger.Kind.OBJECT) {
                assertThatExceptionOfType(WrongElectionException.class)
                        .isThrownBy(() -> ledger.append(terms.of("another", TOKEN + 1), "foreign"));
                RESULTS.forEach((id, result) ->
                        assertThat(ledger.once(next, id, "twice")).isEqualTo(result));
            }
            assertThat(ledger.once(next, "invoice 3", "new")).isEqualTo("new");

            assertRefused(ledger, terms.of(ELECTION, TOKEN), TOKEN + 1);
            assertThat(ledger.text()).isEqualTo(WRITTEN + "invoice 3\n");
        }
    }

    /** Of two terms with the fence's token, only the one that has written passes. */
    private static void assertKnowsItsWriter(GuardedLedger<?> ledger, String writer) {
        // In-memory stores reuse their writers, so a term of a new one could be the fixture's own.
        TermOrigin other = new TermOrigin(TOKEN, TermOrigin.writer(1, 0), TOKEN, List.of());
        assertRefused(ledger, StoppedTerm.of(ELECTION, "writer", TOKEN, other), TOKEN);
        assertThat(ledger.once(TermText.parse(writer), "invoice 2", "twice")).isEqualTo(RESULTS.get("invoice 2"));
    }

    private static void assertRefused(GuardedLedger<?> ledger, Term stale, long largest) {
        assertThatExceptionOfType(StaleTokenException.class)
                .isThrownBy(() -> ledger.append(stale, "stale"))
                .extracting(StaleTokenException::largestToken)
                .isEqualTo(largest);
    }
}
