package io.mandate.store.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.internal.tools.ElectionFailoverConformance;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** There is no leader among the nodes: each in turn is killed, and is still starting when the next writes come. */
@Tag("long")
@Execution(ExecutionMode.SAME_THREAD) // One dead node at a time.
class NodeKilledTest extends ElectionFailoverConformance {
    private static final int NODES = 3;

    @AutoClose
    private static final Cluster CLUSTER = Cluster.start(NODES, "group\ncommitlog_sync_group_window: 10ms");

    private int killed;

    @Override
    public String product() {
        try (CqlSession session = CLUSTER.administrator()) {
            return Cluster.product(session);
        }
    }

    @Override
    protected LeaseStore connect() {
        return CLUSTER.open();
    }

    @Override
    protected void killLeader() throws Exception {
        CLUSTER.awaitServing(killed);
        killed = (killed + 1) % NODES;
        CLUSTER.node(killed).kill();
    }

    @Override
    protected void restartKilled() throws Exception {
        CLUSTER.node(killed).restart();
    }
}
