package io.mandate.election.store.records;

import io.mandate.election.store.Entry;
import io.mandate.election.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A read-only view of the keys and leases that {@link EmulatedLeases} has stored, for display. The reader never writes,
 * so it also returns the keys of leases that have ended. Its results are not a consistent snapshot, and must not be
 * used to decide who leads.
 *
 * <p>No method blocks. A stage fails with a {@link StoreException} if the store fails, or if a record was written by
 * another program. This class is thread-safe.
 *
 * @apiNote For integrations.
 */
public final class RecordReader {
    /**
     * A lease that no client has ended yet. The lease has expired if this record stays equal for {@code lastsMillis}.
     *
     * @param id the id of the lease
     * @param lastsMillis how long the lease lasts after its last renewal, in milliseconds
     * @param renewals a counter that grows with each renewal
     * @param renewedAtMillis the time of the last renewal in milliseconds since 1970, by the holder's wall clock; 0 if
     *     unknown
     */
    public record Lease(long id, long lastsMillis, long renewals, long renewedAtMillis) {}

    private final CasStore store;

    RecordReader(CasStore store) {
        this.store = store;
    }

    /**
     * Returns the guarantees of the store. {@link CasGuarantees#readAllMax} limits the size of the lists that
     * {@link #keys} and {@link #leases} accept.
     */
    public CasGuarantees guarantees() {
        return store.guarantees();
    }

    /** Returns the name of the record that holds all keys in the directory of the given key or prefix. */
    public static String recordOf(String key) {
        return KeysRecord.nameFor(key);
    }

    /** Returns whether the store supports {@link #records}. */
    public boolean lists() {
        return store.lists();
    }

    /**
     * Lists the records that hold keys, as a map from each record's name to a text that changes whenever the record
     * changes.
     */
    public CompletionStage<Map<String, String>> records() {
        return store.list(KeysRecord.PREFIX);
    }

    /**
     * Reads the keys in each of the given records, and returns one list for each record, in the same order.
     *
     * @param records the distinct names of one or more records
     */
    public CompletionStage<List<List<Entry>>> keys(List<String> records) {
        return read(records, content -> KeysRecord.of(content).entries());
    }

    /**
     * Reads the given leases, and returns the leases that no client has ended.
     *
     * @param ids the ids of one or more leases
     */
    public CompletionStage<List<Lease>> leases(List<Long> ids) {
        List<String> records = ids.stream().map(Leases::recordOf).distinct().toList();
        return read(
                        records,
                        content -> Optional.of(content)
                                .filter(text -> !text.isEmpty())
                                .map(LeaseRecord::of))
                .thenApply(found -> found.stream()
                        .flatMap(Optional::stream)
                        .filter(lease -> lease.lives() && ids.contains(lease.leaseId()))
                        .map(lease -> new Lease(
                                lease.leaseId(), lease.lastsMillis(), lease.renewals(), lease.writtenAtMillis()))
                        .toList());
    }

    private <A> CompletionStage<List<A>> read(List<String> records, Function<String, A> parse) {
        return store.peek(records).thenApply(found -> {
            List<A> parsed = new ArrayList<>();
            for (int i = 0; i < records.size(); i++) {
                try {
                    parsed.add(parse.apply(found.get(i).content()));
                } catch (IllegalArgumentException foreign) {
                    throw new StoreException(
                            "record " + records.get(i) + " of " + guarantees().store() + " cannot be read: "
                                    + foreign.getMessage() + "; give Mandate a table of its own",
                            foreign);
                }
            }
            return parsed;
        });
    }
}
