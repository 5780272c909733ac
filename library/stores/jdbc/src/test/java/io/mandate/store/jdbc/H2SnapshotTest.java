package io.mandate.store.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Term;
import io.mandate.election.guard.jdbc.JdbcGuard;
import io.mandate.election.internal.TermOrigin;
import io.mandate.testkit.internal.StoppedTerm;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** E14 on H2: a transaction has read the balance, and then an earlier term changes it. */
class H2SnapshotTest {
    private final String resource = UUID.randomUUID().toString();
    private final String url = "jdbc:h2:mem:" + resource;
    private final JdbcGuard guard =
            JdbcGuard.on(Server.at(url)).resource(resource).build();
    private final Connection reader = DriverManager.getConnection(url);

    H2SnapshotTest() throws SQLException {}

    @BeforeEach
    void createTables() throws SQLException {
        guard.createTables();
        Server.execute(url, "CREATE TABLE account (balance INT)", "INSERT INTO account VALUES (100)");
        withdraw();
    }

    @AfterEach
    void close() throws SQLException {
        reader.close();
    }

    private Term term(long token) {
        return StoppedTerm.of(
                resource, "candidate", token, new TermOrigin(token, TermOrigin.writer(1, token), 1, List.of()));
    }

    private void withdraw() {
        guard.update(term(1), lent -> {
            Queries.execute(lent, "UPDATE account SET balance = balance - 10");
            return "";
        });
    }

    private void readBeforeAWithdrawal(int isolation) throws SQLException {
        reader.setTransactionIsolation(isolation);
        reader.setAutoCommit(false);
        Queries.text(reader, "SELECT balance FROM account");
        withdraw();
    }

    @Test
    void readCommittedSeesTheWrite() throws SQLException {
        readBeforeAWithdrawal(Connection.TRANSACTION_READ_COMMITTED);

        guard.fence(term(2), reader);

        assertThat(Queries.text(reader, "SELECT balance FROM account")).isEqualTo("80");
    }

    @Test
    void serializableIsAConflict() throws SQLException {
        readBeforeAWithdrawal(Connection.TRANSACTION_SERIALIZABLE);

        assertThatThrownBy(() -> guard.fence(term(2), reader))
                .isInstanceOfSatisfying(
                        SQLException.class,
                        conflict -> assertThat(conflict.getSQLState()).isEqualTo("40001"));
    }

    @Test
    void repeatableReadHidesTheWriteAndIsWarnedOf() throws SQLException {
        readBeforeAWithdrawal(Connection.TRANSACTION_REPEATABLE_READ);
        try (Warnings warnings = new Warnings("io.mandate.election.guard.jdbc.SnapshotCheck")) {
            guard.fence(term(2), reader);

            assertThat(Queries.text(reader, "SELECT balance FROM account")).isEqualTo("90");
            assertThat(warnings.containing(resource)).singleElement().asString().startsWith("snapshot-not-checked");
        }
    }
}
