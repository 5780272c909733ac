package io.mandate.server.etcd.console;

import io.mandate.console.view.ElectionIndex;
import io.mandate.console.view.KeySource;
import io.mandate.console.view.StoredKey;
import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.KeyValue;
import io.mandate.server.memory.Share;
import io.mandate.server.raft.Replica;
import java.lang.ref.SoftReference;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Caches the {@link ElectionIndex} of one group, from which the web console shows elections. All open consoles share
 * it, and it is rebuilt when the revision has changed. Confined to the consoles' thread.
 */
final class LatestIndex implements KeySource {
    /** The estimated heap for one indexed key, including its name as a string and its map entries. */
    private static final int INDEXED_KEY_BYTES = 640;

    private record SharedKey(KeyValue stored) implements StoredKey {
        @Override
        public byte[] key() {
            return stored.key().sharedArray();
        }

        @Override
        public byte[] value() {
            return stored.value().sharedArray();
        }

        @Override
        public int valueBytes() {
            return stored.value().size();
        }

        @Override
        public long creation() {
            return stored.createRevision();
        }

        @Override
        public long leaseId() {
            return stored.leaseId();
        }
    }

    private final Replica replica;
    private SoftReference<@Nullable ElectionIndex> kept = new SoftReference<>(null);
    private long revision;

    LatestIndex(Replica replica) {
        this.replica = replica;
    }

    ElectionIndex get() {
        ElectionIndex index = kept.get();
        long present = replica.keyspace().revision();
        if (index == null || revision != present) {
            index = new ElectionIndex(
                    this, replica.memory().count(Share.ANSWERS, INDEXED_KEY_BYTES, ElectionIndex.KEYS_MAX));
            kept = new SoftReference<>(index);
            revision = present;
        }
        return index;
    }

    @Override
    public Stream<StoredKey> leased() {
        Keyspace keyspace = replica.keyspace();
        return keyspace.leases().stream()
                .flatMap(lease -> keyspace.keysOf(lease.id()).stream())
                .flatMap(key -> first(KeyRange.single(key), 1));
    }

    @Override
    public List<StoredKey> withPrefix(String prefix, int limit) {
        return first(KeyRange.prefix(Bytes.utf8(prefix)), limit).toList();
    }

    @Override
    public Optional<StoredKey> read(String key) {
        return first(KeyRange.single(Bytes.utf8(key)), 1).findAny();
    }

    private Stream<StoredKey> first(KeyRange keys, int limit) {
        return KeySection.first(replica.keyspace(), keys, limit).keyValues().stream()
                .map(SharedKey::new);
    }
}
