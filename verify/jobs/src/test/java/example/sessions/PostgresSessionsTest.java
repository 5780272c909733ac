package example.sessions;

import static example.sessions.Rig.as;
import static example.sessions.Rig.frozenInTransaction;
import static example.sessions.Rig.insert;
import static example.sessions.Rig.run;
import static example.sessions.Rig.term;
import static org.assertj.core.api.Assertions.assertThat;

import example.jobs.Database;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.job.SessionGuard;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

@Tag("integration")
class PostgresSessionsTest extends ServerContract {
    PostgresSessionsTest() throws SQLException {
        super(Database.POSTGRESQL);
    }

    @Override
    String sessionQuery() {
        return "SELECT pg_backend_pid()";
    }

    @Override
    String createUser(String name) throws SQLException {
        rig.admin("CREATE USER " + name, "GRANT SELECT, INSERT, UPDATE ON ALL TABLES IN SCHEMA public TO " + name);
        return rig.url.replace("user=postgres", "user=" + name);
    }

    @Override
    String grant() {
        return "GRANT pg_signal_backend";
    }

    @Override
    String releaseAllLocks() {
        return "DISCARD ALL";
    }

    @Override
    String useSchema(String name) {
        return "SET search_path TO \"" + name + "\"";
    }

    @Test
    void aConnectionWithoutAPoolCanStillBeCastToTheDriversType() throws Exception {
        DataSource direct = JdbcJob.watch(new DriverManagerDataSource(rig.url));
        as(1, () -> {
            try (Connection connection = direct.getConnection()) {
                int session = ((PGConnection) connection).getBackendPID();
                assertThat(rig.admin("SELECT pid FROM pg_locks WHERE locktype = 'advisory'"))
                        .contains(Integer.toString(session));
            }
        });
    }

    @Test
    void aPoolThatChangesItsRoleAndUsesCursorsEndsAFrozenLeader() throws Exception {
        String role = "r" + UUID.randomUUID().toString().substring(0, 8);
        as(1, () -> run(old, "SELECT 1"));
        createUser(role);
        rig.admin("CREATE USER login_" + role + " IN ROLE " + role);
        DataSource withRole = rig.pool(pool -> {
            pool.setJdbcUrl(rig.url.replace("user=postgres", "user=login_" + role) + "&defaultRowFetchSize=1");
            pool.setConnectionInitSql("SET ROLE " + role);
            pool.setMaximumPoolSize(2);
        });
        Connection frozen = frozenInTransaction(2, withRole, insert(1, "old"));

        assertThat(SessionGuard.on().call(term(3), () -> run(withRole, "SELECT current_user")))
                .containsExactly(role);

        assertEnded(frozen);
    }

    @ParameterizedTest
    @ValueSource(strings = {"prepareThreshold=-1", "preferQueryMode=simple", "autosave=always"})
    void aFrozenLeaderIsEndedWhicheverProtocolTheDriverUses(String setting) throws Exception {
        DataSource pool = rig.pool(settings -> {
            settings.setJdbcUrl(rig.url + "&" + setting);
            settings.setMaximumPoolSize(2);
        });
        Connection frozen = frozenInTransaction(1, pool, insert(1, "old"));

        as(2, () -> run(pool, insert(1, "next")));

        assertEnded(frozen);
    }

    @Test
    void aPoolThatMakesItsSessionsReadOnlyCanRead() throws Exception {
        DataSource reading = rig.pool(pool -> pool.setConnectionInitSql("SET default_transaction_read_only = on"));

        as(1, () -> assertThat(run(reading, "SELECT count(*) FROM invoice")).containsExactly("0"));
    }

    @Test
    void aLoginThatIsReadOnlyNeedsNoFence() throws Exception {
        String readOnly = rig.url + "&options=-c%20default_transaction_read_only=on";

        as(1, () -> run(rig.pool(pool -> pool.setJdbcUrl(readOnly)), "SELECT author FROM invoice"));

        assertThat(rig.admin("SELECT tablename FROM pg_tables WHERE schemaname = 'public'"))
                .containsExactly("invoice");
    }

    @Test
    void theFenceIsRaisedAtReadCommittedAndTheJobKeepsItsLevel() throws Exception {
        DataSource strict = rig.pool(pool -> pool.setTransactionIsolation("TRANSACTION_SERIALIZABLE"));
        as(1, () -> run(old, "SELECT 1"));
        rig.admin("ALTER TABLE mandate_fence ADD CHECK (current_setting('transaction_isolation') = 'read committed')");

        as(2, () -> assertThat(run(strict, "SHOW transaction_isolation")).containsExactly("serializable"));
    }

    @Test
    void aRollbackStillUndoesASchemaThatWasSetInTheTransaction() throws Exception {
        String tenant = createTenant();
        DataSource pool = rig.pool(settings -> settings.setMaximumPoolSize(2));
        as(1, () -> {
            try (Connection connection = pool.getConnection()) {
                connection.setAutoCommit(false);
                connection.setSchema(tenant);
                assertThat(run(connection, "SELECT current_schema()")).containsExactly(tenant);
                connection.rollback();
                assertThat(run(connection, "SELECT current_schema()")).containsExactly("public");
            }
        });

        assertThat(rig.admin("SELECT token FROM \"" + tenant + "\".mandate_fence WHERE resource = 'sessions/shop'"))
                .containsExactly("1");
    }
}
