package io.mandate.store.jdbc;

import static io.mandate.store.jdbc.DialectGuardConformance.term;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Election;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.store.LeaseStore;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** What is special about Spanner, in both of its dialects. */
@ParameterizedClass
@ValueSource(booleans = {true, false})
@Tag("integration")
@Tag("servers")
@Tag("spanner-emulator")
@Timeout(180)
class SpannerTest {
    private static final JdbcOptions OPTIONS = JdbcOptions.DEFAULT.timeout(Duration.ofSeconds(25));

    private final String url;
    private final Dialect dialect;

    SpannerTest(boolean googleSql) throws Exception {
        url = SpannerEmulator.newDatabase(googleSql);
        dialect = googleSql ? Dialect.SPANNER : Dialect.SPANNER_POSTGRESQL;
    }

    private JdbcGuard guard(String resource, String settings) {
        JdbcGuard guard = JdbcGuard.on(SpannerEmulator.source(url + settings))
                .resource(resource)
                .build();
        guard.createTables();
        return guard;
    }

    @Test
    void aStoreCreatesItsTableAndElects() throws Exception {
        try (LeaseStore store = JdbcStore.borrowing(SpannerEmulator.source(url), OPTIONS.table("\"Order\""));
                Election election = Election.on(store).name("billing").join()) {
            long first = election.whileLeading(term -> term.token());
            long second = election.whileLeading(term -> term.token());

            assertThat(second).isGreaterThan(first);
        }
    }

    @Test
    void aRecordIsCreatedOnceAndReplacedAtItsVersion() throws Exception {
        try (JdbcRecords records = JdbcStore.records(SpannerEmulator.source(url), OPTIONS)) {
            DialectStoreTest.assertCompareAndSet(records);
        }
    }

    @Test
    void connectionsThatReadThePastAreRefused() throws Exception {
        try (LeaseStore store = JdbcStore.open(url + ";read_only_staleness=MAX_STALENESS 10s", OPTIONS)) {
            assertThat(Answers.failureOf(store.read("e/k"))).contains("read_only_staleness", "STRONG");
        }
    }

    @Test
    void aTableOfAnotherProgramIsNamedWithTheDefinition() throws Exception {
        Server.execute(url, dialect.tableDefinition("foreign_one").replace("content", "other"));
        try (LeaseStore store = JdbcStore.open(url, OPTIONS.table("foreign_one"))) {
            assertThat(Answers.failureOf(store.read("e/k")))
                    .contains(dialect.tableDefinition("foreign_one"))
                    .doesNotContain("GRANT");
        }
    }

    @Test
    void aDriverThatGuessesCountsOfRowsDoesNotAdmitAStaleTerm() {
        JdbcGuard guard = guard("batched", ";auto_batch_dml=true;auto_batch_dml_update_count_verification=false");
        assertThat(guard.once(term(2), "a", connection -> "first")).isEqualTo("first");
        assertThat(guard.once(term(2), "a", connection -> "second")).isEqualTo("first");

        assertThatThrownBy(() -> guard.fence(term(1))).isInstanceOf(StaleTokenException.class);
    }

    /** The emulator lets a second writer abort the first. */
    @Test
    void anAbortedWriteRunsAgainAlsoIfItsWorkCaughtTheAbort() {
        JdbcGuard guard = guard("aborted", ";retryAbortsInternally=false");
        JdbcGuard rival = guard("rival", "");
        AtomicInteger runs = new AtomicInteger();

        String result = guard.once(term(1), "a", connection -> {
            if (runs.incrementAndGet() == 1) {
                rival.fence(term(1));
                assertThatThrownBy(() -> Queries.text(connection, "SELECT token FROM mandate_fence"))
                        .isInstanceOf(SQLException.class);
            }
            return "run " + runs;
        });

        assertThat(result).isEqualTo("run 2");
    }

    @Test
    void aWriteThatTheDriverReplaysAfterItsSuccessorIsRefused() {
        JdbcGuard guard = guard("overtaken", "");
        JdbcGuard successor = guard("overtaken", "");
        guard.fence(term(1));

        assertThatThrownBy(() -> guard.update(term(1), connection -> {
                    successor.fence(term(2));
                    return "";
                }))
                .isInstanceOf(StaleTokenException.class);
    }

    @Test
    void theGuardsTablesCanLiveInASchemaAndHaveTheirIndex() throws SQLException {
        Server.execute(url, "CREATE SCHEMA guards");
        JdbcGuard guard = JdbcGuard.on(SpannerEmulator.source(url))
                .resource("r")
                .schema("guards")
                .build();
        guard.createTables();

        assertThat(guard.once(term(1), "a", connection -> "done")).isEqualTo("done");
        assertThat(Server.text(
                        url,
                        "SELECT index_name FROM information_schema.indexes"
                                + " WHERE table_schema = 'guards' AND index_type = 'INDEX'"))
                .isEqualTo("mandate_operation_number");
    }
}
