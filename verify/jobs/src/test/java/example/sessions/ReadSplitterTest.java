package example.sessions;

import static example.sessions.Rig.as;
import static example.sessions.Rig.frozenInTransaction;
import static example.sessions.Rig.insert;
import static example.sessions.Rig.run;
import static example.sessions.SessionGuardContract.assertEnded;
import static example.sessions.SessionGuardContract.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import example.jobs.Database;
import io.mandate.election.internal.Proxies;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A stand-in for a proxy that sends single queries to another session. On PostgreSQL that session's login is read-only,
 * which the guard cannot tell from a standby.
 */
@Tag("servers")
@Timeout(120)
class ReadSplitterTest {
    /** The rule that PgCat and the usual set-up of ProxySQL have. */
    private static final String READS_WITHOUT_LOCK = "(?s)(/\\*.*?\\*/ )?(SELECT|WITH) .*(?<!FOR UPDATE)";

    private static WatchedDataSource splitting(Rig rig, String reads) {
        String ofReader =
                rig.url + (rig.url.contains("postgresql") ? "&options=-c%20default_transaction_read_only=on" : "");
        return JdbcJob.watch(Proxies.of(DataSource.class, (open, none) -> {
            Connection writer = DriverManager.getConnection(rig.url);
            Connection reader = DriverManager.getConnection(ofReader);
            return Proxies.of(Connection.class, (method, arguments) -> {
                if (method.getName().equals("close")) {
                    reader.close();
                }
                boolean isRead = method.getName().equals("prepareStatement")
                        && writer.getAutoCommit()
                        && ((String) arguments[0]).matches(reads);
                return Proxies.forward(isRead ? reader : writer, method, arguments);
            });
        }));
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MYSQL", "MARIADB"})
    void theGuardsQueriesGoWhereWritesGo(Database database) throws Exception {
        try (Rig rig = new Rig(database.create())) {
            DataSource split = splitting(rig, READS_WITHOUT_LOCK);
            Connection frozen = frozenInTransaction(1, split, insert(1, "old"));

            as(2, () -> run(split, insert(2, "next")));

            assertEnded(frozen);
            assertRefused(() -> as(1, () -> run(split, insert(3, "old"))));
            assertThat(rig.authors()).containsExactly("next");
        }
    }

    @Test
    void aProxyThatSendsAllQueriesToAStandbyIsRefused() throws SQLException {
        try (Rig rig = new Rig(Database.POSTGRESQL.create())) {
            assertThatThrownBy(() -> SessionGuard.on(splitting(rig, "(?s).*SELECT .*")))
                    .hasMessageContainingAll("to a standby", "connect to the primary");
        }
    }
}
