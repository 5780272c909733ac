package io.mandate.store.jdbc;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.Stores;
import io.mandate.fixtures.PostgresReplicas;
import io.mandate.testkit.internal.tools.ElectionFailoverConformance;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;

/** With an asynchronous standby, which is promoted at once, and clients that look for the primary. */
@Tag("long")
class PostgresLeaderKilledTest extends ElectionFailoverConformance {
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
    protected LeaseStore connect() {
        return Stores.open(servers.url());
    }

    @Override
    protected void killLeader() throws Exception {
        servers.killPrimary();
    }

    @Override
    protected void restartKilled() throws Exception {
        servers.rebuildKilled();
    }

    @Override
    public String product() throws SQLException {
        return Server.product(servers.primary());
    }
}
