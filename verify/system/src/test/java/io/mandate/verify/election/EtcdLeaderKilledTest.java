package io.mandate.verify.election;

import io.mandate.verify.process.ServerBinary;
import io.mandate.verify.process.TestedServer;
import org.junit.jupiter.api.Tag;

@Tag("long")
class EtcdLeaderKilledTest extends MandateLeaderKilledTest {
    @Override
    ServerBinary server() {
        return TestedServer.etcd();
    }

    @Override
    public String product() {
        return "etcd " + cluster.status(0).getVersion();
    }
}
