package io.mandate.server.auth;

import java.util.LinkedHashMap;
import java.util.Map;

/** A map that forgets the entry that was not used for the longest time when it is full. Not thread-safe. */
final class LruMap<K, V> extends LinkedHashMap<K, V> {
    private final int entriesMax;

    LruMap(int entriesMax) {
        super(16, 0.75f, true);
        this.entriesMax = entriesMax;
    }

    @Override
    protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
        return size() > entriesMax;
    }
}
