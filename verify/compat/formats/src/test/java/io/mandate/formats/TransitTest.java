package io.mandate.formats;

import static io.mandate.formats.library.TransitFixture.FINISHED;
import static io.mandate.formats.library.TransitFixture.RUNNING;
import static io.mandate.formats.library.TransitFixture.keyOf;
import static io.mandate.formats.library.TransitFixture.tryLock;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.ElectionMove;
import io.mandate.election.store.LeaseStore;
import io.mandate.formats.library.TransitFixture;
import io.mandate.formats.node.EtcdClient;
import io.mandate.formats.node.KeyDump;
import io.mandate.formats.node.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The present library completes a move of locks that a release has begun. The inherited store is the move's source. */
@Tag("integration")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TransitTest extends OnReleasedKeys {
    TransitTest() {
        super("transit/source");
    }

    @ParameterizedTest
    @EnumSource(from = "FIFTH")
    void aLockThatIsHeldInTheSourceIsRefusedUntilItsHolderHasFinished(Release release, @TempDir Path directory)
            throws Exception {
        load(release);
        endTheLeasesOfTheRelease();
        try (LocalCluster targetNode = LocalCluster.ofOne(directory)) {
            EtcdClient targetClient = targetNode.client(LocalCluster.ONLY);
            List<KeyDump.Key> targetKeys = KeyDump.read(release.fixture("transit/destination/keys.jsonl"));
            KeyDump.load(targetKeys, targetClient);
            KeyDump.leases(targetKeys).forEach(targetClient::revoke);
            LeaseStore target = targetNode.store(LocalCluster.ONLY);
            ElectionMove move = TransitFixture.move(store, target, runtime);

            assertThatThrownBy(() -> tryLock(store, "other")).hasMessageContaining("to-target");
            assertThat(tryLock(target, "other")).isPresent();
            assertThat(tryLock(target, RUNNING)).isEmpty();
            assertThat(move.wasMade()).isFalse();

            client.delete(keyOf(RUNNING));
            assertThat(move.run()).as("whether the move is made again").isFalse();

            assertThat(move.wasMade()).isTrue();
            assertThat(tryLock(target, RUNNING)).isPresent();
            assertThat(tryLock(target, FINISHED)).isEmpty();
        }
    }

    /** Only the field "released" tells the move that it need not wait for the holder. */
    @ParameterizedTest
    @EnumSource(from = "FIFTH")
    void aMoveCopiesALockThatOnlyKeepsItsMinimumTime(Release release, @TempDir Path directory)
            throws IOException, InterruptedException {
        KeyDump.load(
                KeyDump.read(release.fixture("transit/source/keys.jsonl")).stream()
                        .filter(key -> Set.of(keyOf(FINISHED), "mandate/origin/counter")
                                .contains(key.key()))
                        .toList(),
                client);
        try (LocalCluster targetNode = LocalCluster.ofOne(directory)) {
            LeaseStore target = targetNode.store(LocalCluster.ONLY);
            ElectionMove move = TransitFixture.move(store, target, runtime);

            assertThat(move.run()).isTrue();

            assertThat(move.wasMade()).isTrue();
            assertThat(tryLock(target, FINISHED)).isEmpty();
        }
    }
}
