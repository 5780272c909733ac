package io.mandate.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.KeyValue;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import io.mandate.keyspace.snapshot.KeyspaceSnapshotReader;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** A value in pieces behaves as one in a single array. */
class LargeValueTest {
    private static final int PIECE = Bytes.PIECE_BYTES;
    private static final List<Integer> SIZES = List.of(PIECE, PIECE + 1, 2 * PIECE, 700_001);

    private final Store store = new Store();

    LargeValueTest() {
        SIZES.forEach(size -> store.must(TxnOperation.Put.of(Store.bytes("k" + size), Bytes.owning(random(size)))));
    }

    private static byte[] random(int size) {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        return bytes;
    }

    private static void assertInPieces(Store store) {
        assertThat(store.everything()).hasSameSizeAs(SIZES);
        for (KeyValue stored : store.everything()) {
            assertThat(stored.value().sharedPieces()).allMatch(piece -> piece.length <= PIECE);
            assertThat(stored.value().toArray())
                    .isEqualTo(random(Integer.parseInt(stored.key().toString().substring(1))));
        }
    }

    @Test
    void noStoredArrayIsLargerThanAPiece() {
        assertInPieces(store);
    }

    @Test
    void piecesCompareAsTheirContent() {
        byte[] content = random(2 * PIECE + 1);
        byte[] changed = content.clone();
        changed[PIECE] ^= (byte) 0x80;
        List<byte[]> arrays =
                List.of(content, changed, Arrays.copyOf(content, 2 * PIECE), Arrays.copyOf(content, 1), new byte[0]);
        for (byte[] one : arrays) {
            Bytes pieces = Bytes.owning(one).inPieces();
            assertThat(pieces).hasSameHashCodeAs(Bytes.owning(one));
            for (byte[] other : arrays) {
                int order = Integer.signum(Arrays.compareUnsigned(one, other));
                for (Bytes form :
                        List.of(Bytes.owning(other), Bytes.owning(other).inPieces())) {
                    assertThat(Integer.signum(pieces.compareTo(form))).isEqualTo(order);
                    assertThat(Integer.signum(form.compareTo(pieces))).isEqualTo(-order);
                    assertThat(pieces.equals(form)).isEqualTo(order == 0);
                }
            }
        }
    }

    /** Members compare and exchange their data, so the two numbers must not depend on how values lie in memory. */
    @Test
    void hashAndSnapshotAreThoseOfValuesWithoutPieces() {
        KeyspaceSnapshotReader reader = new KeyspaceSnapshotReader(KeyspaceLimits.DEFAULT);
        KeyspaceSnapshotReader checker = KeyspaceSnapshotReader.ofCountersOnly();
        CRC32C checksum = new CRC32C();
        try (KeyspaceSnapshot snapshot = store.keyspace.capture()) {
            assertThat(snapshot.dataHash()).isEqualTo(7566161691721416359L);
            for (Optional<byte[]> next = snapshot.nextChunk(); next.isPresent(); next = snapshot.nextChunk()) {
                checksum.update(next.get());
                reader.accept(ByteBuffer.wrap(next.get()));
                checker.accept(ByteBuffer.wrap(next.get()));
            }
        }
        assertThat(checksum.getValue()).isEqualTo(469376662L);
        assertInPieces(new Store(Keyspace.restore(reader)));
        assertThat(Keyspace.restore(checker).revision()).isEqualTo(store.keyspace.revision());
    }

    @Test
    void aLargeKeyHasPaddingUntilItsLastVersionIsGone() {
        String key = "k".repeat(PIECE + 1);
        store.must(Store.put(key, "1"));
        store.must(Store.put(key, "2"));
        store.must(Store.delete(key));
        assertThat(store.keyspace.keyPaddingBytes()).isEqualTo(key.length());
        store.must(Store.put("other", ""));
        store.compactAndTrim(store.keyspace.revision());
        assertThat(store.keyspace.keyPaddingBytes()).isZero();
    }
}
