package io.mandate.verify.bank.branch;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.fixtures.MySqlProcess;
import io.mandate.verify.bank.plan.Event.Kind;
import io.mandate.verify.bank.plan.Server;
import io.mandate.verify.bank.plan.Sql;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

@ParameterizedClass
@EnumSource(names = {"MYSQL", "MARIADB"})
@Tag("servers")
class LockWatchTest {
    private record Waiting(Kind kind, Future<?> statement) {}

    private final String url;
    private final Sessions sessions;

    LockWatchTest(Server server) throws IOException, InterruptedException {
        url = server == Server.MYSQL ? MySqlProcess.startMySql() : MySqlProcess.startMariaDb();
        sessions = new Sessions(server);
    }

    @Test
    void onlyANewFenceMayWaitForTheGapThatARollbackLeaves() throws Exception {
        assertThat(waitAfterARollbackIn("mandate_fence")).isEqualTo(Kind.NEW_FENCE_WAITED);
        assertThat(waitAfterARollbackIn("mandate_operation")).isEqualTo(Kind.BYSTANDER_BLOCKED);
    }

    /** Judges the wait of an insert beside a row whose creator has rolled back while a successor waited for it. */
    private Kind waitAfterARollbackIn(String table) throws Exception {
        String lock = "INSERT INTO " + table + " VALUES (?, 0) ON DUPLICATE KEY UPDATE token = token + 1";
        try (Connection creator = begin();
                Connection successor = begin();
                Connection bystander = begin()) {
            Sql.run(creator, "CREATE TABLE " + table + " (resource CHAR(1) PRIMARY KEY, token INT)");
            Sql.run(creator, lock, "a");
            Waiting forTheRow = startWaiting(successor, lock, "a");
            assertThat(forTheRow.kind()).isEqualTo(Kind.BYSTANDER_BLOCKED);
            creator.rollback();
            forTheRow.statement().get();

            Waiting forTheGap = startWaiting(bystander, lock, "b");
            successor.commit();
            forTheGap.statement().get();
            return forTheGap.kind();
        }
    }

    private Connection begin() throws SQLException {
        Connection connection = DriverManager.getConnection(url);
        connection.setAutoCommit(false);
        return connection;
    }

    private Waiting startWaiting(Connection connection, String sql, String resource) throws SQLException {
        long session = sessions.id(connection);
        FutureTask<?> statement = new FutureTask<>(() -> Sql.run(connection, sql, resource));
        new Thread(statement).start();
        try (Connection direct = DriverManager.getConnection(url)) {
            eventually(
                    "the statement waits",
                    () -> sessions.lockWait(direct, session).isPresent());
            return new Waiting(
                    LockWatch.kindOf(sessions.lockWait(direct, session).orElseThrow()), statement);
        }
    }
}
