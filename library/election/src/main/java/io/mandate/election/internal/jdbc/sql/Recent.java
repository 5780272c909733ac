package io.mandate.election.internal.jdbc.sql;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A map of bounded size, which forgets the entry that was used least recently. Thread-safe. */
public final class Recent<K, V> {
    private final Map<K, V> entries = new LinkedHashMap<>(16, 0.75f, true);
    private final int entriesMax;

    public Recent(int entriesMax) {
        this.entriesMax = entriesMax;
    }

    public synchronized @Nullable V get(K key) {
        return entries.get(key);
    }

    public synchronized boolean isEmpty() {
        return entries.isEmpty();
    }

    public synchronized V computeIfAbsent(K key, Function<K, V> first) {
        V value = entries.computeIfAbsent(key, first);
        if (entries.size() > entriesMax) {
            entries.remove(entries.keySet().iterator().next());
        }
        return value;
    }

    public synchronized void put(K key, V value) {
        remove(key);
        computeIfAbsent(key, first -> value);
    }

    public synchronized void remove(K key) {
        entries.remove(key);
    }
}
