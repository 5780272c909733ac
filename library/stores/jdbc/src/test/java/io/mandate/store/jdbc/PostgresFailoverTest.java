package io.mandate.store.jdbc;

import io.mandate.election.store.LeaseStore;
import io.mandate.fixtures.PostgresReplicas;
import io.mandate.testkit.FailoverConformance;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;

/** With asynchronous replication: each failover loses what was acknowledged since the connection was opened. */
@Tag("long")
class PostgresFailoverTest extends FailoverConformance {
    @SuppressWarnings("NullAway.Init") // JUnit calls start() first.
    private PostgresReplicas servers;

    @BeforeEach
    void start() throws Exception {
        servers = new PostgresReplicas();
    }

    @AfterEach
    void stop() throws Exception {
        servers.end();
    }

    @Override
    public String product() throws SQLException {
        return Server.product(servers.primary());
    }

    @Override
    protected LeaseStore connect() throws Exception {
        servers.cutOffStandby();
        return JdbcStore.on(servers.primary(), JdbcOptions.DEFAULT.replication(Replication.ASYNCHRONOUS));
    }

    @Override
    protected void failOver() throws Exception {
        servers.failOver();
    }
}
