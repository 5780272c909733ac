package io.mandate.store.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.mandate.fixtures.ExternalTool;
import io.mandate.fixtures.MySqlProcess;
import io.mandate.fixtures.Unpacked;
import io.mandate.testkit.StoreProcess;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster of two nodes with the defaults of Galera, by which a node reads whatever it has applied so far. */
@Tag("servers")
class GaleraTest {
    private static final JdbcOptions OPTIONS =
            JdbcOptions.DEFAULT.replication(Replication.SYNCHRONOUS).timeout(Duration.ofSeconds(30));

    private static String[] node(Unpacked files, int port, String cluster) throws IOException {
        return new String[] {
            "--binlog-format=ROW",
            "--innodb-autoinc-lock-mode=2",
            "--wsrep-on=ON",
            "--wsrep-provider=" + files.file("usr/lib/galera/libgalera_smm.so"),
            "--wsrep-cluster-address=gcomm://" + cluster,
            "--wsrep-node-address=127.0.0.1:" + port,
            "--wsrep-sst-method=rsync",
            "--wsrep-sst-receive-address=127.0.0.1:" + StoreProcess.freePort(),
            "--wsrep-provider-options=gcache.size=4M;gmcast.listen_addr=tcp://127.0.0.1:" + port
                    + ";ist.recv_addr=127.0.0.1:" + StoreProcess.freePort(),
            "--innodb-log-file-size=8M"
        };
    }

    @Test
    void aNodeThatLagsGivesNoStaleReadAndItsSessionIsLeftAsItWas() throws Exception {
        Unpacked one = new Unpacked(ExternalTool.MARIADB);
        Unpacked other = new Unpacked(ExternalTool.MARIADB);
        int port = StoreProcess.freePort();
        try {
            String first = new Server("Galera", () -> MySqlProcess.startMariaDb(one, node(one, port, ""))).url();
            String[] joining = node(other, StoreProcess.freePort(), "127.0.0.1:" + port);
            assertNoStaleRead(first, new Server("Galera", () -> MySqlProcess.joinMariaDb(other, joining)).url());
        } catch (AssertionError failed) {
            failed.addSuppressed(new IOException("the first node printed: " + one.output()));
            throw failed;
        } finally {
            one.kill();
            other.kill();
        }
    }

    private static void assertNoStaleRead(String first, String second) throws Exception {
        try (HikariDataSource pool = Server.pool(second + "&sessionVariables=wsrep_dirty_reads=ON");
                JdbcRecords writer = JdbcStore.records(Server.at(first), OPTIONS);
                JdbcRecords reader = JdbcStore.records(pool, OPTIONS);
                JdbcRecords hasty = JdbcStore.records(Server.at(second), OPTIONS.timeout(Duration.ofSeconds(1)))) {
            pool.setMaximumPoolSize(1);
            for (int i = 0; i < 100; i++) {
                Answers.write(writer, "keys/1", "write " + i);
                assertThat(Answers.get(reader.read("keys/1")).content()).isEqualTo("write " + i);
            }
            try (Connection pooled = pool.getConnection()) {
                assertThat(Queries.text(pooled, "SELECT concat(@@wsrep_sync_wait, ' ', @@wsrep_dirty_reads + 0)"))
                        .isEqualTo("0 1");
            }

            try (Connection backup = DriverManager.getConnection(second)) {
                Queries.execute(backup, "FLUSH TABLES WITH READ LOCK");
                Answers.write(writer, "keys/1", "not applied there");

                assertThat(Answers.failureOf(hasty.read("keys/1"))).contains("has not answered");
            }
        }
    }
}
