package io.mandate.verify.election;

import io.mandate.election.store.LeaseStore;
import io.mandate.shedlock.conformance.ShedLockConformance;
import io.mandate.store.etcd.EtcdOptions;
import io.mandate.store.etcd.EtcdStore;
import io.mandate.verify.process.ProcessCluster;
import io.mandate.verify.process.TestedServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class ShedLockTest extends ShedLockConformance {
    @AutoClose
    private static @Nullable ProcessCluster etcd;

    @BeforeAll
    static void start(@TempDir Path directory) {
        etcd = ProcessCluster.of(TestedServer.etcd(), 1, directory).start();
    }

    @Override
    protected LeaseStore connect() {
        return EtcdStore.connect(
                EtcdOptions.of(Objects.requireNonNull(etcd).endpoints()).withRequestTimeout(Duration.ofSeconds(10)));
    }
}
