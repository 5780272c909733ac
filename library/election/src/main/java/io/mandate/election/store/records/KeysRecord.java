package io.mandate.election.store.records;

import io.mandate.election.store.Entry;
import io.mandate.election.store.RequestLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The content of a {@link CasStore} record in which {@link EmulatedLeases} stores keys. All keys of a directory (those
 * equal up to their last slash) share a record with a version counter. So one compare-and-set changes a key and assigns
 * its version, and versions keep growing after keys are deleted.
 *
 * <p>Directories are hashed to {@value #RECORDS} records. That bounds the number of records however many names come and
 * go, and spreads the contention.
 *
 * @param writes the version of the last write of a key
 * @param entries in the order of their creation
 */
record KeysRecord(long writes, List<Entry> entries) {
    /**
     * The number of records. It is part of the stored format: with another number, existing keys would not be found.
     */
    static final int RECORDS = 16_384;

    /** What the names of these records begin with. */
    static final String PREFIX = "keys/";

    /** The content of a record that was never written. */
    static final KeysRecord EMPTY = new KeysRecord(0, List.of());

    /** The number of low bits of a version that count writes. The bits above them hold the epoch. */
    private static final int COUNTER_BITS = 40;

    private static final String KIND = "mandate-keys-2";

    KeysRecord {
        entries = List.copyOf(entries);
    }

    /** The name of the record that holds a key or a prefix. */
    static String nameFor(String key) {
        int hash = RequestLimits.directory(key).hashCode();
        // Mix the bits, because similar names have similar hash codes (A. Appleby: MurmurHash3, finalizer).
        hash = (hash ^ (hash >>> 16)) * 0x85ebca6b;
        hash = (hash ^ (hash >>> 13)) * 0xc2b2ae35;
        hash ^= hash >>> 16;
        return PREFIX + Math.floorMod(hash, RECORDS);
    }

    @Nullable
    Entry find(String key) {
        for (Entry entry : entries) {
            if (entry.key().equals(key)) {
                return entry;
            }
        }
        return null;
    }

    /** Returns the entries in the directory of the prefix whose keys begin with the prefix. */
    List<Entry> list(String prefix) {
        int directory = RequestLimits.directory(prefix).length();
        return entries.stream()
                .filter(entry -> entry.key().startsWith(prefix) && entry.key().indexOf('/', directory) < 0)
                .toList();
    }

    KeysRecord without(Predicate<Entry> removed) {
        return new KeysRecord(writes, entries.stream().filter(removed.negate()).toList());
    }

    /**
     * Returns a copy in which the key is replaced or added, with a new version; {@link #find} returns its entry.
     *
     * @param epoch the store's epoch; the new version is larger than all versions of earlier epochs
     */
    KeysRecord with(String key, String value, long leaseId, long epoch) {
        long version = Math.addExact(Math.max(writes, epoch << COUNTER_BITS), 1);
        List<Entry> next = new ArrayList<>(entries);
        for (int i = 0; i < next.size(); i++) {
            if (next.get(i).key().equals(key)) {
                next.set(i, new Entry(key, value, version, next.get(i).creation(), leaseId));
                return new KeysRecord(version, next);
            }
        }
        next.add(new Entry(key, value, version, version, leaseId));
        return new KeysRecord(version, next);
    }

    String content() {
        RecordText.Writer writer =
                new RecordText.Writer().text(KIND).number(writes).number(entries.size());
        for (Entry entry : entries) {
            writer.text(entry.key())
                    .text(entry.value())
                    .number(entry.version())
                    .number(entry.creation())
                    .number(entry.leaseId());
        }
        return writer.toString();
    }

    /**
     * Returns a summary for people who inspect the store: each directory with the value of its first key that has a
     * lease. If the keys are candidates, these values are the names of the leaders.
     */
    String summary() {
        StringBuilder summary = new StringBuilder();
        List<String> directories = new ArrayList<>();
        for (Entry entry : entries) {
            String directory = RequestLimits.directory(entry.key());
            if (entry.leaseId() != 0 && !directories.contains(directory)) {
                directories.add(directory);
                summary.append(directories.size() == 1 ? "" : ", ")
                        .append(directory)
                        .append(": ")
                        .append(entry.value());
            }
            if (summary.length() > CasStore.SUMMARY_CHARS_MAX) {
                return summary.substring(0, CasStore.SUMMARY_CHARS_MAX - 1) + "…";
            }
        }
        return summary.toString();
    }

    /**
     * Parses the content of a record.
     *
     * @throws IllegalArgumentException if the record is of another kind
     */
    static KeysRecord of(String content) {
        if (content.isEmpty()) {
            return EMPTY;
        }
        RecordText.Reader reader = RecordText.read(content, KIND);
        long writes = reader.number();
        List<Entry> entries = new ArrayList<>();
        for (long left = reader.number(); left > 0; left--) {
            entries.add(new Entry(reader.text(), reader.text(), reader.number(), reader.number(), reader.number()));
        }
        return new KeysRecord(writes, entries);
    }
}
