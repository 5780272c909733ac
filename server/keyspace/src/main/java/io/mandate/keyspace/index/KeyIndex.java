package io.mandate.keyspace.index;

import io.mandate.keyspace.api.KeyRange;
import java.util.Arrays;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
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

    /** Replaces the newest version of every key, in key order and without a search. Writer only. */
    public void replaceAll(UnaryOperator<Version> replacement) {
        heads.replaceAll((key, head) -> replacement.apply(head));
    }

    /** The number of keys, including deleted ones that have a version. */
    public int size() {
        return heads.size();
    }

    /**
     * Calls {@code each} for the keys in {@code keys} as they were at {@code revision}, in key order, until it returns
     * false. Returns true if the scan was completed, and false if {@code each} stopped it.
     */
    public boolean scan(KeyRange keys, long revision, Predicate<Version> each) {
        if (keys.isSingle()) {
            Version version = live(keys.key().sharedArray(), revision);
            return version == null || each.test(version);
        }
        return scan(heads(keys), revision, each);
    }

    /** As {@link #scan}, from the last key to the first. */
    public boolean scanBackwards(KeyRange keys, long revision, Predicate<Version> each) {
        return scan(within(keys).descendingMap().values(), revision, each);
    }

    private static boolean scan(Iterable<Version> heads, long revision, Predicate<Version> each) {
        for (Version head : heads) {
            Version version = head.liveAt(revision);
            if (version != null && !each.test(version)) {
                return false;
            }
        }
        return true;
    }

    /** The number of keys in {@code keys} at {@code revision}; visits them all. */
    public long count(KeyRange keys, long revision) {
        long count = 0;
        for (Version head : heads(keys)) {
            count += head.liveAt(revision) == null ? 0 : 1;
        }
        return count;
    }

    /** The newest version of every key, in key order, at the time when the iteration reaches it. */
    public Iterable<Version> heads() {
        return heads.values();
    }

    /** As {@link #heads()}, in a range of keys. */
    public Iterable<Version> heads(KeyRange keys) {
        return within(keys).values();
    }

    private NavigableMap<byte[], Version> within(KeyRange keys) {
        byte[] from = keys.key().sharedArray();
        if (keys.isSingle()) {
            return heads.subMap(from, true, from, true);
        }
        if (keys.isEmpty()) {
            return Collections.emptyNavigableMap();
        }
        if (!keys.isOpenEnded()) {
            return heads.subMap(from, true, keys.end().sharedArray(), false);
        }
        ConcurrentNavigableMap<byte[], Version> tail = heads.tailMap(from, true);
        return tail;
    }
}
