package io.mandate.verify.simulation.lease;

import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseBinding;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.CasGuarantees;
import io.mandate.election.store.records.CasStore;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Uses a simulated store as one without leases: each record is a key. So records suffer the same faults. */
public final class RecordsInKeys implements CasStore {
    public static final String DIRECTORY = "records/";

    /** How the content of a record with keys ends when it has none left. */
    private static final String NO_KEYS = " 0 ";

    private final LeaseStore keys;
    private final boolean forgetful;
    private final boolean checksWitness;

    /** @param forgetful whether a record without keys is lost, and with it the number of the last key: a fault */
    public RecordsInKeys(LeaseStore keys, boolean forgetful) {
        this(keys, forgetful, false);
    }

    /** @param checksWitness whether a write can take the place of the read before it, as on PostgreSQL */
    RecordsInKeys(LeaseStore keys, boolean forgetful, boolean checksWitness) {
        this.keys = keys;
        this.forgetful = forgetful;
        this.checksWitness = checksWitness;
    }

    @Override
    public CasGuarantees guarantees() {
        return CasGuarantees.of("the simulated records", true).withTtlMillisMin(100);
    }

    @Override
    public CompletionStage<VersionedRecord> read(String name) {
        return keys.read(DIRECTORY + name).thenApply(this::record);
    }

    @Override
    public CompletionStage<List<VersionedRecord>> readAll(List<String> names) {
        return keys.readAll(names.stream().map(name -> DIRECTORY + name).toList())
                .thenApply(all -> all.stream().map(this::record).toList());
    }

    private VersionedRecord record(Optional<Entry> found) {
        return found.map(entry -> record(entry, forgetful)).orElse(VersionedRecord.ABSENT);
    }

    static VersionedRecord record(Entry entry, boolean forgetful) {
        boolean lost = forgetful
                && entry.key().startsWith(DIRECTORY + "keys/")
                && entry.value().endsWith(NO_KEYS);
        return new VersionedRecord(lost ? "" : entry.value(), "" + entry.version());
    }

    @Override
    public CompletionStage<Optional<String>> compareAndSet(
            String name, String expectedVersion, String content, String summary) {
        long expected = expectedVersion.isEmpty() ? 0 : Long.parseLong(expectedVersion);
        return keys.compareAndSet(DIRECTORY + name, expected, content, 0)
                .thenApply(swap -> swap instanceof CasResult.Written written
                        ? Optional.of("" + written.entry().version())
                        : Optional.empty());
    }

    @Override
    public boolean checksWitness() {
        return checksWitness;
    }

    /** The precondition's record is read some time before the write, which is the least that the contract promises. */
    @Override
    public CompletionStage<Optional<String>> compareAndSet(
            String name, String expectedVersion, String content, String summary, Witness precondition) {
        return read(precondition.name())
                .thenCompose(found -> found.version().equals(precondition.version())
                        ? compareAndSet(name, expectedVersion, content, summary)
                        : CompletableFuture.completedFuture(Optional.empty()));
    }

    @Override
    public LeaseBinding keepConnection(long ttlMillis, ConnectionListener listener) {
        return keys instanceof BindingClient client
                ? client.keepConnection(listener)
                : CasStore.super.keepConnection(ttlMillis, listener);
    }

    @Override
    public CompletionStage<Set<String>> closedAmong(Set<String> connections) {
        return keys instanceof BindingClient client
                ? client.closedAmong(connections)
                : CasStore.super.closedAmong(connections);
    }

    @Override
    public void close() {
        keys.close();
    }
}
