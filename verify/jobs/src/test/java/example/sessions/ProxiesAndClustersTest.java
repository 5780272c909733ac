package example.sessions;

import static example.sessions.Rig.as;
import static example.sessions.Rig.frozenInTransaction;
import static example.sessions.Rig.insert;
import static example.sessions.Rig.run;
import static example.sessions.Rig.term;
import static example.sessions.SessionGuardContract.assertEnded;
import static example.sessions.SessionGuardContract.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import example.jobs.Database;
import io.mandate.election.guard.GuardException;
import io.mandate.election.job.JdbcJob;
import io.mandate.election.job.SessionGuard;
import io.mandate.election.spi.jdbc.WatchedDataSource;
import io.mandate.fixtures.ExternalTool;
import io.mandate.fixtures.MySqlProcess;
import io.mandate.fixtures.PgBouncer;
import io.mandate.fixtures.Pgpool;
import io.mandate.fixtures.PostgresReplicas;
import io.mandate.fixtures.Unpacked;
import io.mandate.testkit.StoreProcess;
import java.net.URI;
import java.sql.Connection;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Set-ups in which a connection may not have a session of its own on the one primary. */
@Tag("servers")
@Timeout(300)
class ProxiesAndClustersTest {
    @Test
    void pgBouncerInTransactionModeIsRefusedAtTheStartAndInARun() throws Exception {
        try (Rig rig = new Rig(Database.PGBOUNCER.create())) {
            WatchedDataSource pool = rig.pool(settings -> settings.setMaximumPoolSize(2));

            assertThatThrownBy(() -> SessionGuard.on(pool))
                    .isInstanceOf(GuardException.class)
                    .hasMessageContainingAll("transaction mode", "pool_mode = session", "@GuardedJob");
            assertThatThrownBy(() -> as(1, () -> run(pool, insert(1, "old")))).hasMessageContaining("transaction mode");

            assertThat(rig.authors()).isEmpty();
        }
    }

    @Test
    void aProxyThatCannotBeExaminedIsRefused() throws Exception {
        try (Rig rig = new Rig(Database.PGBOUNCER.create())) {
            assertThatThrownBy(() -> SessionGuard.on(rig.pool(ofOne -> ofOne.setConnectionTimeout(5_000))))
                    .hasMessageContaining("allow a second connection");
        }
    }

    @Test
    void pgBouncerInSessionModeIsGuarded() throws Exception {
        URI direct = URI.create(Database.POSTGRESQL.create().substring("jdbc:".length()));
        try (PgBouncer pooler = new PgBouncer(direct.getPort(), "session");
                Rig rig = new Rig(pooler.url(direct.getPath().substring(1)))) {
            WatchedDataSource pool = rig.pool(settings -> settings.setMaximumPoolSize(2));
            Connection frozen = frozenInTransaction(SessionGuard.on(pool), term(1), pool, insert(1, "old"));

            as(2, () -> run(pool, insert(1, "next")));

            assertEnded(frozen);
            assertRefused(() -> as(1, () -> run(pool, insert(2, "old"))));
            assertThat(rig.authors()).containsExactly("next");
        }
    }

    @Test
    void behindPgpoolTheSuccessorWaitsAndAStandbyNeedsNoFence() throws Exception {
        PostgresReplicas servers = new PostgresReplicas();
        try (Pgpool pgpool = new Pgpool(servers);
                Rig rig = new Rig(pgpool.url("postgres"))) {
            as(1, () -> run(JdbcJob.watch(servers.standby()), "SELECT 1"));
            WatchedDataSource pool = rig.pool(settings -> settings.setMaximumPoolSize(3));
            WatchedDataSource direct = JdbcJob.watch(servers.primary());
            SessionGuard guard = SessionGuard.on(pool).lockTimeout(Duration.ofSeconds(1));
            Connection frozen = frozenInTransaction(guard, term(1), pool, insert(1, "old"));

            for (WatchedDataSource route : new WatchedDataSource[] {pool, direct}) {
                assertThatThrownBy(() -> as(guard, term(2), () -> run(route, "SELECT 1")))
                        .hasMessageContainingAll("could still commit", "Pgpool-II");
            }
            frozen.commit();
            frozen.close();
            as(guard, term(2), () -> run(pool, insert(2, "next")));
            as(guard, term(3), () -> run(JdbcJob.watch(servers.standby()), "SELECT 1"));

            assertRefused(() -> as(1, () -> run(pool, insert(3, "old"))));
            assertThat(run(direct, "SELECT author FROM invoice ORDER BY id")).containsExactly("old", "next");
            assertThat(pgpool.hasDetachedServer()).isFalse();
        } finally {
            servers.end();
        }
    }

    @Test
    void galeraIsRefused() throws Exception {
        Unpacked files = new Unpacked(ExternalTool.MARIADB);
        int port = StoreProcess.freePort();
        try (Rig rig = new Rig(MySqlProcess.startMariaDb(
                files,
                "--binlog-format=ROW",
                "--innodb-autoinc-lock-mode=2",
                "--wsrep-on=ON",
                "--wsrep-provider=" + files.file("usr/lib/galera/libgalera_smm.so"),
                "--wsrep-cluster-address=gcomm://",
                "--wsrep-node-address=127.0.0.1:" + port,
                "--wsrep-provider-options=gcache.size=4M;gmcast.listen_addr=tcp://127.0.0.1:" + port))) {
            assertThatThrownBy(() -> SessionGuard.on(rig.pool())).hasMessageContaining("several primaries (Galera)");
        } finally {
            files.kill();
        }
    }
}
