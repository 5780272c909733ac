package io.mandate.election.guard.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Term;
import io.mandate.election.guard.FixedTerm;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.internal.jdbc.sql.Transaction;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The row tells terms with one token apart, also beside earlier releases. */
@ParameterizedClass
@EnumSource(Database.class)
@Tag("integration")
class FenceWriterTest {
    /** What a write does to the version: in 0.0.2, in 0.0.3, and there in a transaction of the caller's. */
    private static final List<String> EARLIER_RELEASES =
            List.of("version + 1", "version - MOD(version, 1048576) + 2097152", "version + 1048576");

    private final DataSource dataSource;
    private final JdbcGuard guard;

    FenceWriterTest(Database database) throws SQLException {
        dataSource = database.empty();
        guard = JdbcGuard.on(dataSource).resource("invoices").build();
        guard.createTables();
    }

    private void assertRefused(Term term) {
        assertThatThrownBy(() -> guard.fence(term)).isInstanceOf(StaleTokenException.class);
    }

    @Test
    void anotherTermWithTheSameTokenAndAnotherCounterAreRefused() {
        guard.fence(FixedTerm.ofCounter(16_000, 5, -1));

        assertRefused(FixedTerm.ofCounter(16_000, 5, 2));
        assertRefused(FixedTerm.ofCounter(2, 5, -1));
        assertRefused(FixedTerm.ofCounter(2, 6, 3));
        guard.fence(FixedTerm.ofCounter(16_000, 5, -1));
        guard.fence(FixedTerm.ofCounter(16_000, 6, 4));
    }

    @Test
    void aRowOfAnEarlierReleaseAdmitsOnlyLargerTokens() throws SQLException {
        Database.execute(dataSource, "INSERT INTO mandate_fence VALUES ('invoices', 'billing', 5, 6291456)");

        assertRefused(FixedTerm.ofCounter(1, 5, 1));
        guard.fence(FixedTerm.ofCounter(1, 6, 2));
    }

    @Test
    void aTermIsRefusedAfterAnEarlierReleaseHasWrittenWithItsToken() throws SQLException {
        long token = 0;
        for (String version : EARLIER_RELEASES) {
            // The largest number of a term, so that the earlier release carries into the next bit.
            Term term = FixedTerm.ofCounter(1, ++token, -1);
            guard.fence(term);
            Database.execute(dataSource, "UPDATE mandate_fence SET version = " + version);

            assertRefused(term);
            guard.fence(FixedTerm.ofCounter(1, ++token, 1));
        }
    }

    @Test
    void aFenceThatWasResetByHandAdmitsAnotherCounter() throws SQLException {
        guard.fence(FixedTerm.ofCounter(1, 5, 1));
        Database.execute(dataSource, "UPDATE mandate_fence SET token = 0");

        guard.fence(FixedTerm.ofCounter(2, 1, 2));
        assertRefused(FixedTerm.ofCounter(1, 5, 1));
    }

    @Test
    void aFurtherWriteOfATermTakesTwoStatements() {
        List<String> statements = new ArrayList<>();
        JdbcGuard spied = JdbcGuard.on(new SpiedDataSource(dataSource, new SpiedDataSource.Spy() {
                    @Override
                    public void before(String what) {
                        if (what.contains(" ")) {
                            statements.add(what);
                        }
                    }
                }))
                .resource("invoices")
                .build();
        Term term = FixedTerm.ofCounter(1, 5, 1);
        spied.fence(term);
        spied.fence(term);
        statements.clear();

        spied.fence(term);

        assertThat(statements).hasSize(2);
    }

    /** H2 compares values to detect an old snapshot. */
    @Test
    void aSnapshotThatLacksAnOperationOfTheSameTermIsAConflict() throws SQLException {
        Term term = FixedTerm.ofCounter(1, 5, 1);
        guard.fence(term);
        try (Transaction transaction = Transaction.begin(dataSource, Connection.TRANSACTION_SERIALIZABLE)) {
            Connection connection = transaction.connection();
            Database.number(connection, "SELECT token FROM mandate_fence");
            guard.once(term, "invoice 7", other -> "first");

            assertThatThrownBy(() -> guard.once(term, connection, "invoice 7", same -> "second"))
                    .matches(SqlFailures::isConflict);
        }
    }
}
