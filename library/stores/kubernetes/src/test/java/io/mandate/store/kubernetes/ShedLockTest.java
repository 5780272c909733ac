package io.mandate.store.kubernetes;

import io.mandate.election.store.LeaseStore;
import io.mandate.fixtures.KubeApiServer;
import io.mandate.shedlock.conformance.ShedLockConformance;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("long")
class ShedLockTest extends ShedLockConformance {
    @AutoClose
    private static @Nullable KubeApiServer cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = KubeApiServer.onEtcd();
    }

    @Override
    protected LeaseStore connect() throws IOException {
        KubeApiServer started = Objects.requireNonNull(cluster);
        return KubernetesStore.connect(Users.options(started, started.serviceAccount()));
    }
}
