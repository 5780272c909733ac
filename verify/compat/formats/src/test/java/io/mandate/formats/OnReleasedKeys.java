package io.mandate.formats;

import io.mandate.election.ElectionRuntime;
import io.mandate.formats.node.EtcdClient;
import io.mandate.formats.node.KeyDump;
import io.mandate.formats.node.LocalCluster;
import io.mandate.store.etcd.EtcdStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test an empty node, into which it loads the keys of a release. */
abstract class OnReleasedKeys {
    final ElectionRuntime runtime = ElectionRuntime.create();
    LocalCluster cluster;
    EtcdClient client;
    EtcdStore store;
    List<KeyDump.Key> keys = List.of();

    private final String fixture;

    /** @param fixture the directory of a release's fixtures that has the keys */
    OnReleasedKeys(String fixture) {
        this.fixture = fixture;
    }

    @BeforeEach
    void startNode(@TempDir Path directory) throws IOException {
        cluster = LocalCluster.ofOne(directory);
        client = cluster.client(LocalCluster.ONLY);
        store = cluster.store(LocalCluster.ONLY);
    }

    @AfterEach
    void stopNode() {
        runtime.close();
        cluster.close();
    }

    void load(Release release) throws IOException {
        keys = KeyDump.read(release.fixture(fixture + "/keys.jsonl"));
        KeyDump.load(keys, client);
    }

    void endTheLeasesOfTheRelease() {
        KeyDump.leases(keys).forEach(client::revoke);
    }
}
