package io.mandate.verify.bank;

import static io.mandate.fixtures.PostgresReplicas.count;
import static io.mandate.fixtures.PostgresReplicas.execute;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.fixtures.PostgresReplicas;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("servers")
class ServersTest {
    /** Each round drops a database, which forces a checkpoint. */
    @Test
    void aStandbyThatLagsDuringACheckpointCatchesUp() throws Exception {
        Servers servers = new Servers();
        try {
            PostgresReplicas postgres = servers.postgres();
            postgres.cutOffStandby();
            execute(postgres.primary(), "CREATE TABLE late AS SELECT 1", "SELECT pg_switch_wal()", "CHECKPOINT");
            String primary =
                    "host=127.0.0.1 user=postgres port=" + postgres.ports().get(0);
            execute(
                    postgres.standby(),
                    "ALTER SYSTEM SET primary_conninfo = '" + primary + "'",
                    "SELECT pg_reload_conf()");

            servers.awaitStandby();

            assertThat(count(postgres.standby(), "late")).isOne();
        } finally {
            servers.end();
        }
    }
}
