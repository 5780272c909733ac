package io.mandate.store.kubernetes;

import io.mandate.fixtures.KubeApiServer;
import org.junit.jupiter.api.Tag;

@Tag("servers")
class ConformanceOnEtcdTest extends ConformanceOnKubernetes {
    @Override
    KubeApiServer start() throws Exception {
        return KubeApiServer.onEtcd();
    }
}
