package io.mandate.verify.election;

import io.mandate.election.store.LeaseStore;
import io.mandate.store.etcd.EtcdStore;
import io.mandate.testkit.internal.tools.ElectionFailoverConformance;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.ServerBinary;
import io.mandate.verify.process.TestedServer;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class MandateLeaderKilledTest extends ElectionFailoverConformance {
    @TempDir
    private Path directory;

    @SuppressWarnings("NullAway.Init") // JUnit calls start() first.
    ProcessCluster cluster;

    private int killed;

    ServerBinary server() {
        return TestedServer.mandate();
    }

    @BeforeEach
    void start() {
        cluster = ProcessCluster.of(server(), 3, directory).start();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Override
    protected LeaseStore connect() {
        return EtcdStore.connect(String.join(",", cluster.endpoints()));
    }

    @Override
    protected void killLeader() {
        killed = cluster.awaitLeader();
        cluster.node(killed).kill9();
    }

    @Override
    protected void restartKilled() {
        cluster.awaitLeader();
        cluster.restart(killed);
    }

    @Override
    public String product() {
        return "Mandate (that commit)";
    }
}
