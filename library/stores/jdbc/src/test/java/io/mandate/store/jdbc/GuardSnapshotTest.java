package io.mandate.store.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mandate.election.guard.jdbc.JdbcGuard;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * E14: at REPEATABLE READ, a transaction reads every write of earlier terms after its fence, or fails as a conflict.
 */
@ParameterizedClass
@ValueSource(strings = {"PostgreSQL", "MariaDB", "MySQL", "MariaDB functions", "MySQL functions"})
@Tag("servers")
@Timeout(180)
class GuardSnapshotTest {
    private final GuardedDatabase database;

    GuardSnapshotTest(String way) throws SQLException {
        database = new GuardedDatabase(way);
    }

    @AfterEach
    void close() throws SQLException {
        database.close();
    }

    private void assertConflict(Connection connection, String resource, long token) throws SQLException {
        assertThatThrownBy(() -> database.fence(connection, resource, token))
                .isInstanceOfSatisfying(
                        SQLException.class,
                        conflict -> assertThat(conflict.getSQLState()).isEqualTo("40001"));
        connection.rollback();
    }

    private void onlyInnoDb() {
        assumeFalse(database.isPostgres, "it fails every write of a row that has changed since the snapshot");
    }

    @Test
    void aSnapshotThatLacksAWriteOfAnEarlierTermIsAConflictAndTheNextTryReadsIt() throws SQLException {
        Connection beforeTheResource = database.reading();
        database.withdraw("account", 1);
        Connection betweenTwoWrites = database.reading();
        database.withdraw("account", 1);

        assertConflict(beforeTheResource, "account", 2);
        assertConflict(betweenTwoWrites, "account", 2);

        database.balance(betweenTwoWrites);
        database.fence(betweenTwoWrites, "account", 2);
        assertThat(database.balance(betweenTwoWrites)).isEqualTo(80);
    }

    @Test
    void anotherTransactionOfTheTermDoesNotHideThatTheSnapshotIsOld() throws SQLException {
        database.withdraw("account", 1);
        Connection old = database.reading();
        database.withdraw("account", 1);
        database.withdraw("account", 2);

        assertConflict(old, "account", 2);
    }

    @Test
    void aMarkThatWasCommittedDoesNotHideLaterWrites() throws SQLException {
        assumeFalse(database.usesFunctions);
        Connection unconfirmed = database.begin();
        database.guard("account").build().enter(database.term(1), unconfirmed);
        unconfirmed.commit();
        Connection old = database.reading();
        for (int write = 0; write < 16; write++) {
            database.withdraw("account", 1);
        }

        assertConflict(old, "account", 2);
    }

    @Test
    void mariaDbsOwnRefusalOfAnOldSnapshotIsAConflict() throws SQLException {
        assumeTrue(database.server == Server.MARIADB);
        Connection old = database.begin();
        Queries.execute(old, "SET innodb_snapshot_isolation = ON");
        database.balance(old);
        database.withdraw("account", 1);

        assertConflict(old, "account", 2);
    }

    @Test
    void withoutTheRightToDeleteOnceOnAnOldSnapshotIsAConflict() throws SQLException {
        onlyInnoDb();
        String user = database.name + "@localhost";
        Server.execute(database.url, "CREATE USER " + user, "GRANT SELECT, INSERT, UPDATE, EXECUTE ON * TO " + user);
        try (Connection old = DriverManager.getConnection(database.url.replace("user=root", "user=" + database.name))) {
            old.setAutoCommit(false);
            database.balance(old);
            Connection other = database.begin();
            database.once(other, "us", 1, "remind");
            other.commit();

            assertThatThrownBy(() -> database.once(old, "us", 1, "bill"))
                    .isInstanceOfSatisfying(
                            SQLException.class,
                            conflict -> assertThat(conflict.getSQLState()).isEqualTo("40001"));
        }
    }

    @Test
    void jobsOfOneTermGoOnWhoseSnapshotsHaveAllEarlierTerms() throws SQLException {
        onlyInnoDb();
        database.withdraw("account", 1);
        Connection beforeTheTerm = database.reading();
        database.withdraw("account", 2);
        Connection withinTheTerm = database.reading();
        database.withdraw("account", 2);
        database.withdraw("new", 2);

        for (Connection job : new Connection[] {beforeTheTerm, withinTheTerm}) {
            database.fence(job, "account", 2);
            database.fence(job, "new", 2);
            job.commit();
        }

        assertThat(database.balance(database.begin())).isEqualTo(60);
    }

    @Test
    void theFirstFenceBeginsNoSnapshotThatWouldBeTooOldForTheSecond() throws SQLException {
        onlyInnoDb();
        database.withdraw("from", 1);
        database.withdraw("to", 1);
        Connection transfer = database.begin();

        database.fence(transfer, "from", 2);
        database.withdraw("to", 1);
        database.fence(transfer, "to", 2);

        assertThat(database.balance(transfer)).isEqualTo(70);
    }

    @Test
    void aSnapshotThatAFenceHasBegunHidesNoWriteOfTheTerm() throws SQLException {
        onlyInnoDb();
        Server.execute(database.url, "CREATE TABLE audit (id INT PRIMARY KEY)");
        database.withdraw("from", 1);
        database.withdraw("to", 1);
        Connection transfer = database.begin();
        Queries.execute(transfer, "INSERT INTO audit VALUES (1)");
        database.fence(transfer, "from", 1);
        database.withdraw("to", 1);

        assertConflict(transfer, "to", 1);

        database.balance(transfer);
        database.withdraw("to", 1);
        database.fence(transfer, "to", 1);
        transfer.commit();
    }

    @Test
    void neitherOnceNorANewFenceHidesAWriteOfTheTermFromALaterFence() throws SQLException {
        onlyInnoDb();
        database.withdraw("job", 1);
        database.withdraw("ledger", 1);
        for (String resource : new String[] {"job", "new"}) {
            Connection job = database.begin();
            database.once(job, resource, 1, "run");
            database.withdraw("ledger", 1);

            if (database.usesFunctions && database.server == Server.MYSQL && resource.equals("new")) {
                assertConflict(job, "ledger", 1);
            } else if (!database.usesFunctions || resource.equals("job")) {
                database.fence(job, "ledger", 1);
                assertThat(database.balance(job)).isEqualTo(database.balance(database.begin()));
                job.commit();
            }
        }
    }

    @Test
    void theCallersSavepointsSurviveTheChecks() throws SQLException {
        onlyInnoDb();
        database.withdraw("from", 1);
        database.withdraw("to", 1);
        Connection transfer = database.reading();
        database.withdraw("from", 1);
        Queries.execute(transfer, "SAVEPOINT first");
        database.fence(transfer, "from", 1);
        database.fence(transfer, "to", 1);
        Queries.execute(transfer, "SAVEPOINT second");
        database.fence(transfer, "to", 1);
        Queries.execute(transfer, "UPDATE account SET balance = 0");

        Queries.execute(transfer, "ROLLBACK TO SAVEPOINT second");
        Queries.execute(transfer, "ROLLBACK TO SAVEPOINT first");
        transfer.commit();

        assertThat(database.balance(transfer)).isEqualTo(70);
    }

    @Test
    void onceSeesWhatItsTermHasRecordedSinceTheSnapshot() throws SQLException {
        onlyInnoDb();
        Connection old = database.reading();
        Connection other = database.begin();
        database.once(other, "us", 1, "remind");
        other.commit();

        assertThat(database.once(old, "us", 1, "remind")).isFalse();
        assertThat(database.once(old, "us", 1, "bill")).isTrue();
        assertThat(database.once(old, "us", 1, "bill")).isFalse();
        old.commit();

        assertThat(Queries.rows(other, "SELECT operation_number, operation_id FROM mandate_operation ORDER BY 1"))
                .hasToString("[[1, remind], [2, bill]]");
    }

    @Test
    void aConnectionThatIsLostWithinOnceIsReportedAsLost() throws SQLException {
        assumeFalse(database.isPostgres || database.usesFunctions);
        AtomicBoolean isLost = new AtomicBoolean();
        Connection pooled = Fake.before(database.reading(), (method, sql) -> {
            if (isLost.get() && !sql.isEmpty()) {
                throw new SQLException("Connection is closed");
            }
            if (sql.startsWith("SELECT MIN(operation_number)") && !isLost.getAndSet(true)) {
                throw new SQLException("link failure", "08S01");
            }
            return true;
        });

        assertThatThrownBy(() -> database.once(pooled, "job", 1, "run"))
                .isInstanceOfSatisfying(
                        SQLException.class,
                        lost -> assertThat(lost.getSQLState()).isEqualTo("08S01"));
    }

    @Test
    void aSnapshotThatThePoolHasLeftOnAConnectionIsNotRead() throws SQLException {
        assumeFalse(database.usesFunctions);
        database.withdraw("account", 1);
        Connection pooled = database.reading();
        DataSource withoutRollback = Fake.source(() -> Fake.before(pooled, (method, sql) -> !method.equals("close")));
        database.withdraw("account", 1);

        int balance =
                JdbcGuard.on(withoutRollback).resource("account").build().update(database.term(2), database::balance);

        assertThat(balance).isEqualTo(80);
    }
}
