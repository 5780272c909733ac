package io.mandate.console.store;

import io.mandate.election.store.Entry;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.records.RecordReader;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The {@link Survey} for a store with emulated leases, such as a SQL database. In such a store, the keys of a dead
 * process stay until another client revokes its lease, and the console must not write. So this class hides the keys of
 * any lease that it has seen unrenewed for the lease's whole duration, which is the rule by which clients expire
 * leases.
 */
final class RecordSurvey implements Survey {
    /** The SQLStates of a database that has no table yet, and so no elections. */
    private static final Set<String> MISSING_TABLES = Set.of("42P01", "42S02", "42S03", "42S04");

    private record Known(String version, List<Entry> keys) {}

    /**
     * The state of a lease, and the time at which a poll first saw that state.
     *
     * @param renewed whether a recent poll saw a different state, so that the age is known without a wall clock
     */
    private record Seen(RecordReader.Lease lease, long sinceNanos, boolean renewed) {}

    /**
     * The leases that earlier polls saw. It is kept across reconnections, or a dead leader would appear alive again.
     */
    static final class Memory {
        private Map<Long, Seen> seen = Map.of();
        private long readNanos;
    }

    private final RecordReader reader;
    private final LongSupplier clock;
    private final int batchMax;
    private final Memory memory;
    private Map<String, Known> known = Map.of();

    /** @param clock as {@link System#nanoTime} */
    RecordSurvey(RecordReader reader, LongSupplier clock, Memory memory) {
        this.memory = memory;
        this.reader = reader;
        this.clock = clock;
        this.batchMax = reader.guarantees().readAllMax();
    }

    @Override
    public long pauseMillisMin() {
        return reader.guarantees().pollMillisMin();
    }

    @Override
    public void read(List<String> names, Snapshot into) {
        try {
            if (names.isEmpty()) {
                readAll(into);
            } else {
                NamedKeys.read(names, this::withPrefixes, batchMax, into);
            }
        } catch (StoreException failure) {
            if (!(failure.getCause() instanceof SQLException refusal)
                    || !MISSING_TABLES.contains(String.valueOf(refusal.getSQLState()))) {
                throw failure;
            }
            into.notice("The database works, but " + failure.getMessage() + ".");
        }
        readLeases(into);
    }

    /** Reads only the records that have changed since the last time. */
    private void readAll(Snapshot into) {
        Map<String, Known> present = new HashMap<>();
        List<Map.Entry<String, String>> changed = new ArrayList<>();
        Survey.await(reader.records()).forEach((name, version) -> {
            Known before = known.get(name);
            if (before != null && before.version.equals(version)) {
                present.put(name, before);
                before.keys.forEach(into::add);
            } else {
                changed.add(Map.entry(name, version));
            }
        });
        for (List<Map.Entry<String, String>> batch : Survey.batches(changed, batchMax)) {
            if (into.isIncomplete()) {
                break;
            }
            List<List<Entry>> found = Survey.await(
                    reader.keys(batch.stream().map(Map.Entry::getKey).toList()));
            for (int i = 0; i < batch.size(); i++) {
                present.put(batch.get(i).getKey(), new Known(batch.get(i).getValue(), found.get(i)));
                found.get(i).forEach(into::add);
            }
        }
        known = present;
    }

    /** Returns the keys with these prefixes. It filters, because a record also holds keys with other prefixes. */
    private List<Entry> withPrefixes(List<String> prefixes) {
        List<String> records =
                prefixes.stream().map(RecordReader::recordOf).distinct().toList();
        return Survey.await(reader.keys(records)).stream()
                .flatMap(List::stream)
                .filter(entry -> prefixes.stream().anyMatch(entry.key()::startsWith))
                .toList();
    }

    private void readLeases(Snapshot into) {
        Map<Long, Seen> present = new HashMap<>();
        long startNanos = clock.getAsLong();
        long gapMillis = TimeUnit.NANOSECONDS.toMillis(startNanos - memory.readNanos);
        for (List<Long> batch : Survey.batches(into.leaseIds(), batchMax)) {
            long askedNanos = clock.getAsLong();
            for (RecordReader.Lease lease : Survey.await(reader.leases(batch))) {
                Seen before = memory.seen.get(lease.id());
                Seen state = before != null && before.lease.equals(lease)
                        ? before
                        : new Seen(lease, clock.getAsLong(), before != null && gapMillis < lease.lastsMillis());
                present.put(lease.id(), state);
                long leftMillis =
                        lease.lastsMillis() - TimeUnit.NANOSECONDS.toMillis(Math.max(0, askedNanos - state.sinceNanos));
                if (leftMillis > 0) {
                    into.addLease(lease.id(), lease.lastsMillis(), shown(state, leftMillis));
                    if (!state.renewed && !isRecentByDate(lease)) {
                        into.addUnconfirmed(lease.id());
                    }
                }
            }
        }
        memory.seen = present;
        memory.readNanos = startNanos;
        into.dropKeysOfOtherLeases();
    }

    /** Whether the holder's wall-clock timestamp of its last renewal is younger than the lease's duration. */
    static boolean isRecentByDate(RecordReader.Lease lease) {
        return lease.renewedAtMillis() + lease.lastsMillis() > System.currentTimeMillis();
    }

    /**
     * Returns the remaining time to display. The holder's timestamp may shorten it but never lengthen it, because the
     * holder's wall clock may be wrong.
     */
    private static long shown(Seen state, long leftMillis) {
        RecordReader.Lease lease = state.lease;
        long byDateMillis = lease.renewedAtMillis() + lease.lastsMillis() - System.currentTimeMillis();
        return state.renewed || lease.renewedAtMillis() == 0
                ? leftMillis
                : Math.max(0, Math.min(leftMillis, byDateMillis));
    }
}
