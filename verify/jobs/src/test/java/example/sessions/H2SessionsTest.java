package example.sessions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import example.jobs.Database;
import io.mandate.election.Run;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.job.SessionGuard;
import java.sql.SQLException;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@Tag("integration")
class H2SessionsTest extends SessionGuardContract {
    H2SessionsTest() throws SQLException {
        super(Database.H2);
    }

    @Override
    String sessionQuery() {
        return "SELECT SESSION_ID()";
    }

    /** A pool may start the thread for a job during a run of another one. */
    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void aJobIsNotTakenForATaskOfAJobThatCountsOnce(CapturedOutput log) throws Exception {
        JdbcJob.guarded(
                        "bill",
                        old,
                        (connection, slot) -> ServerContract.onOtherThread(() ->
                                SessionGuard.on().call(Rig.term(1), () -> Rig.run(next, Rig.insert(1, "report")))))
                .run(new Run(Rig.term(1), "bill", Instant.EPOCH, 1, false));

        assertThat(rig.authors()).containsExactly("report");
        assertThat(log).doesNotContain("on-other-thread");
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
