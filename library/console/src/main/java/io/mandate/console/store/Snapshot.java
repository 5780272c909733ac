package io.mandate.console.store;

import io.mandate.console.view.ElectionIndex;
import io.mandate.console.view.Fields;
import io.mandate.console.view.KeySource;
import io.mandate.console.view.StoredKey;
import io.mandate.election.store.Entry;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * An in-memory copy of the keys and leases that one poll of the store has read, from which the console builds its
 * views. Its size is limited, and it is marked as incomplete if keys did not fit. One thread fills it; afterwards any
 * thread may read it.
 *
 * @apiNote For integrations.
 */
public final class Snapshot implements KeySource {
    /** The maximum total length of all keys and values. */
    static final long CHARS_MAX = 32_000_000;

    private record Lease(long ttlMillis, long remainingMillis) {}

    private record TextKey(Entry entry) implements StoredKey {
        @Override
        public byte[] key() {
            return entry.key().getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public byte[] value() {
            return entry.value().getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public long creation() {
            return entry.creation();
        }

        @Override
        public long leaseId() {
            return entry.leaseId();
        }
    }

    private final NavigableMap<String, Entry> keys = new TreeMap<>();
    private final Map<Long, Lease> leases = new HashMap<>();
    private final Set<String> notices = new LinkedHashSet<>();
    private final Set<String> absent = new LinkedHashSet<>();
    private final Set<Long> unconfirmed = new HashSet<>();
    private long chars;
    private boolean incomplete;

    /** Keeps a key, unless the snapshot is full. */
    public void add(Entry entry) {
        if (keys.size() >= ElectionIndex.KEYS_MAX || chars >= CHARS_MAX) {
            cutShort(keys.size());
        } else if (keys.put(entry.key(), entry) == null) {
            chars += entry.key().length() + entry.value().length();
        }
    }

    /** Notes that the store has more keys than were examined. */
    public void cutShort(int examined) {
        if (!incomplete) {
            incomplete = true;
            notice("Only " + examined + " keys were examined, so elections, leaders and jobs may be missing."
                    + " Name those that you need: mandate console NAME.");
        }
    }

    @Override
    public boolean isIncomplete() {
        return incomplete;
    }

    void notice(String text) {
        if (!text.isEmpty()) {
            notices.add(text);
        }
    }

    /** Notes a name that was asked for, and has no keys. */
    void addAbsent(String name) {
        absent.add(name);
    }

    List<String> absent() {
        return List.copyOf(absent);
    }

    String notices() {
        return String.join(" ", notices);
    }

    /** The leases of the keys, in the order of the keys. */
    public List<Long> leaseIds() {
        return keys.values().stream()
                .map(Entry::leaseId)
                .filter(id -> id != 0)
                .distinct()
                .toList();
    }

    public void addLease(long id, long ttlMillis, long remainingMillis) {
        leases.put(id, new Lease(ttlMillis, remainingMillis));
    }

    void addUnconfirmed(long leaseId) {
        unconfirmed.add(leaseId);
    }

    @Override
    public boolean isUnconfirmed(long leaseId) {
        return unconfirmed.contains(leaseId);
    }

    /** Returns the table row of a lease, with the remaining time reduced by the age of this snapshot. */
    Optional<Fields> lease(long id, long ageMillis) {
        return Optional.ofNullable(leases.get(id))
                .map(lease -> new Fields()
                        .with("id", id)
                        .with("ttl_millis", lease.ttlMillis)
                        .withPresent("remaining_millis", Math.max(0, lease.remainingMillis - ageMillis)));
    }

    /** Drops the leased keys whose leases were not {@linkplain #addLease added}. */
    void dropKeysOfOtherLeases() {
        keys.values().removeIf(entry -> entry.leaseId() != 0 && !leases.containsKey(entry.leaseId()));
    }

    @Override
    public Stream<StoredKey> leased() {
        return keys.values().stream().filter(entry -> entry.leaseId() != 0).map(Snapshot::keyValue);
    }

    @Override
    public List<StoredKey> withPrefix(String prefix, int limit) {
        return entries(prefix).limit(limit).map(Snapshot::keyValue).toList();
    }

    Stream<Entry> entries(String prefix) {
        return keys.tailMap(prefix).values().stream()
                .takeWhile(entry -> entry.key().startsWith(prefix));
    }

    @Override
    public Optional<StoredKey> read(String key) {
        return Optional.ofNullable(keys.get(key)).map(Snapshot::keyValue);
    }

    private static StoredKey keyValue(Entry entry) {
        return new TextKey(entry);
    }
}
