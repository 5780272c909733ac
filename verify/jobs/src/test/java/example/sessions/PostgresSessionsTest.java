package example.sessions;

import static example.sessions.Rig.as;
import static example.sessions.Rig.run;
import static org.assertj.core.api.Assertions.assertThat;

import example.jobs.Database;
import io.mandate.election.job.JdbcJob;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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
