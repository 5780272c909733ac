package io.mandate.store.kubernetes;

import org.junit.jupiter.api.Tag;

/** An API server needs an etcd below it: a Mandate node is one. */
@Tag("long")
class ConformanceOnMandateTest extends ConformanceOnKubernetes {
    @Override
    KubeApiServer start() throws Exception {
        return KubeApiServer.onMandate();
    }
}
