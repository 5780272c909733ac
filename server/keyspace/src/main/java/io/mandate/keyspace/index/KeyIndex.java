package io.mandate.keyspace.index;

import io.mandate.keyspace.api.KeyRange;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The newest version of every key, in key order. One writer, any number of readers. A reader gives the revision at
 * which it reads and skips newer versions, so it never sees an incomplete revision.
 */
public final class KeyIndex {
    private final ConcurrentSkipListMap<byte[], Version> heads = new ConcurrentSkipListMap<>(Arrays::compareUnsigned);

    @Nullable
    public Version head(byte[] key) {
        return heads.get(key);
    }

    /** The key as it was at {@code revision}; null if it did not exist. */
    @Nullable
    public Version live(byte[] key, long revision) {
        Version head = heads.get(key);
        return head == null ? null : head.liveAt(revision);
    }

    /** Makes {@code version} the newest of its key. Writer only. */
    public void push(Version version) {
        heads.put(version.key(), version);
    }

    /** Removes {@code version}, the newest of its key, which was pushed last. Writer only. */
    public void pop(Version version) {
        Version older = version.older();
        if (older == null) {
            heads.remove(version.key());
        } else {
            heads.put(version.key(), older);
        }
    }

    /** Removes the versions older than {@code version}. Writer only. */
    public void cutOlder(Version version) {
        version.cutOlder();
    }

    /**
     * Removes a key whose newest version is the tombstone {@code version}; returns false if there is a newer one.
     * Writer only.
     */
    public boolean forget(Version version) {
        return heads.remove(version.key(), version);
    }

    /** Calls {@code each} for the keys in {@code keys} as they were at {@code revision}, in key order. */
    public void scan(KeyRange keys, long revision, Consumer<Version> each) {
        if (keys.isSingle()) {
            Version version = live(keys.key().sharedArray(), revision);
            if (version != null) {
                each.accept(version);
            }
        } else {
            for (Version head : heads(keys)) {
                Version version = head.liveAt(revision);
                if (version != null) {
                    each.accept(version);
                }
            }
        }
    }

    /** The newest version of every key, in key order, at the time when the iteration reaches it. */
    public Iterable<Version> heads() {
        return heads.values();
    }

    /** As {@link #heads()}, in a range of keys. */
    public Iterable<Version> heads(KeyRange keys) {
        return within(keys).values();
    }

    private Map<byte[], Version> within(KeyRange keys) {
        byte[] from = keys.key().sharedArray();
        if (keys.isSingle()) {
            return heads.subMap(from, true, from, true);
        }
        if (keys.isEmpty()) {
            return Map.of();
        }
        if (!keys.isOpenEnded()) {
            return heads.subMap(from, true, keys.end().sharedArray(), false);
        }
        ConcurrentNavigableMap<byte[], Version> tail = heads.tailMap(from, true);
        return tail;
    }
}
