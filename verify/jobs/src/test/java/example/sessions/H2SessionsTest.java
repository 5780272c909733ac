package example.sessions;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import example.jobs.Database;
import io.mandate.election.job.SessionGuard;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class H2SessionsTest extends SessionGuardContract {
    H2SessionsTest() throws SQLException {
        super(Database.H2);
    }

    @Override
    String sessionQuery() {
        return "SELECT SESSION_ID()";
    }

    @Test
    void aUserWhoCannotSeeOtherSessionsIsRefused() throws SQLException {
        rig.admin("CREATE USER clerk PASSWORD 'secret'");

        assertThatThrownBy(() -> SessionGuard.on(rig.pool(pool -> {
                    pool.setJdbcUrl(rig.url.replace(";DB_CLOSE_DELAY=-1", ""));
                    pool.setUsername("clerk");
                    pool.setPassword("secret");
                })))
                .hasMessageContaining("no administrator");
    }
}
