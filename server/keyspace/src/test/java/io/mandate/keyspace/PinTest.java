package io.mandate.keyspace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.keyspace.api.PinRevokedException;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A pin is revoked without the help of its holder. */
class PinTest {
    private static Store withHistory() {
        Store store = new Store();
        store.must(Store.put("a", "1"));
        store.must(Store.put("a", "2"));
        return store;
    }

    @Test
    void historyIsTrimmedAndTheHolderFailsWithTheReason() {
        Store store = withHistory();
        List<String> told = new ArrayList<>();
        KeyspaceSnapshot snapshot = store.keyspace.capture();
        snapshot.onRevoked(told::add);
        assertThat(snapshot.nextChunk()).isPresent();
        store.compactAndTrim(3);
        assertThat(store.keyspace.trimmedRevision()).isNegative();

        store.keyspace.pins().get(0).revoke("it hangs");
        assertThat(store.keyspace.isTrimHeldBack()).as("until the next trim").isTrue();
        store.keyspace.trim(100);

        assertThat(store.keyspace.trimmedRevision()).isEqualTo(3);
        assertThat(store.keyspace.isTrimHeldBack()).isFalse();
        assertThat(told).containsExactly("it hangs");
        assertThatThrownBy(snapshot::nextChunk)
                .isInstanceOf(PinRevokedException.class)
                .hasMessageContaining("it hangs");
        assertThatThrownBy(snapshot::dataHash).isInstanceOf(PinRevokedException.class);
    }

    private record Captured(KeyspaceSnapshot snapshot, WeakReference<byte[]> value) {}

    private static Captured ofAKeyspaceThatIsGivenUp() {
        Store store = withHistory();
        return new Captured(
                store.keyspace.capture(),
                new WeakReference<>(store.everything().get(0).value().sharedArray()));
    }

    @Test
    void aRevokedSnapshotKeepsNoDataFromTheCollector() {
        Captured captured = ofAKeyspaceThatIsGivenUp();
        System.gc();
        assertThat(captured.value().get()).isNotNull();
        captured.snapshot().revoke("it hangs");
        System.gc();
        assertThat(captured.value().get()).isNull();
        assertThat(captured.snapshot().revision()).isEqualTo(3);
    }
}
