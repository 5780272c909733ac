package io.mandate.testkit.internal.tools;

import io.mandate.election.store.StoreException;
import io.mandate.election.store.Watch;
import io.mandate.election.store.records.CasGuarantees;
import io.mandate.election.store.records.CasStore;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * An in-memory {@link CasStore} with any number of connections. It counts requests, so that a test can measure the
 * traffic of an election. This class is thread-safe.
 *
 * <pre>{@code
 * InMemoryCasStore records = new InMemoryCasStore(CompletableFuture.delayedExecutor(5, TimeUnit.MILLISECONDS));
 * LeaseStore one = new EmulatedLeases(records.connect());
 * LeaseStore other = new EmulatedLeases(records.connect());
 * }</pre>
 */
public class InMemoryCasStore implements CasStore {
    private static final CasGuarantees GUARANTEES =
            CasGuarantees.of("the records in memory", true).withTtlMillisMin(100);

    /** What all connections share. */
    private static final class Shared {
        final ConcurrentHashMap<String, VersionedRecord> records = new ConcurrentHashMap<>();
        final AtomicLong versions = new AtomicLong();
        final AtomicLong reads = new AtomicLong();
        final AtomicLong recordsRead = new AtomicLong();
        final AtomicLong writes = new AtomicLong();
        final AtomicLong refused = new AtomicLong();
    }

    /**
     * Counts of the requests that the store has executed.
     *
     * @param reads the number of read requests, each for one or more records
     * @param recordsRead the number of records that those requests read
     * @param writes the number of compare-and-set requests, including refused ones
     * @param refused the number of compare-and-set requests that were refused because the version did not match
     */
    public record Traffic(long reads, long recordsRead, long writes, long refused) {
        /** Returns the difference between these counts and earlier counts. */
        public Traffic since(Traffic earlier) {
            return new Traffic(
                    reads - earlier.reads,
                    recordsRead - earlier.recordsRead,
                    writes - earlier.writes,
                    refused - earlier.refused);
        }

        /** Returns the number of reads and writes together. */
        public long requests() {
            return reads + writes;
        }
    }

    private final Shared shared;
    private final Executor network;
    private volatile boolean closed;

    /**
     * Creates an empty store, and the first connection to it.
     *
     * @param network the executor that runs each request, and so determines its thread and its latency
     */
    public InMemoryCasStore(Executor network) {
        this(new Shared(), network);
    }

    /** Creates another connection to the records of {@code other}. */
    protected InMemoryCasStore(InMemoryCasStore other) {
        this(other.shared, other.network);
    }

    private InMemoryCasStore(Shared shared, Executor network) {
        this.shared = shared;
        this.network = network;
    }

    /** Opens another connection to the same records. */
    public InMemoryCasStore connect() {
        return new InMemoryCasStore(this);
    }

    /** Returns the request counts so far, for all connections together. */
    public Traffic traffic() {
        return new Traffic(shared.reads.get(), shared.recordsRead.get(), shared.writes.get(), shared.refused.get());
    }

    /** Returns the sorted names of all records. */
    public List<String> names() {
        return shared.records.keySet().stream().sorted().toList();
    }

    /** Returns the content of a record, or an empty string if the record does not exist. */
    public String content(String name) {
        return find(name).content();
    }

    /** Writes a record unconditionally, as another program might. */
    public void put(String name, String content) {
        shared.records.compute(name, (key, present) -> next(content));
    }

    /** Deletes all records, as an operator might. */
    public void deleteAll() {
        shared.records.clear();
    }

    private VersionedRecord next(String content) {
        return new VersionedRecord(content, String.valueOf(shared.versions.incrementAndGet()));
    }

    private VersionedRecord find(String name) {
        return shared.records.getOrDefault(name, VersionedRecord.ABSENT);
    }

    @Override
    public CasGuarantees guarantees() {
        return GUARANTEES;
    }

    private <A> CompletionStage<A> ask(Supplier<A> request) {
        if (closed) {
            return CompletableFuture.failedFuture(
                    new StoreException("this connection to the records in memory is closed: open another one"));
        }
        return CompletableFuture.supplyAsync(request, network);
    }

    @Override
    public CompletionStage<VersionedRecord> read(String name) {
        return ask(() -> {
            shared.reads.incrementAndGet();
            shared.recordsRead.incrementAndGet();
            return find(name);
        });
    }

    @Override
    public CompletionStage<List<VersionedRecord>> readAll(List<String> names) {
        return ask(() -> {
            shared.reads.incrementAndGet();
            shared.recordsRead.addAndGet(names.size());
            return names.stream().map(this::find).toList();
        });
    }

    @Override
    public CompletionStage<Set<String>> existing(String prefix) {
        return ask(() -> {
            shared.reads.incrementAndGet();
            return names().stream().filter(name -> name.startsWith(prefix)).collect(Collectors.toSet());
        });
    }

    @Override
    public CompletionStage<Optional<String>> compareAndSet(
            String name, String expectedVersion, String content, String summary) {
        return ask(() -> {
            shared.writes.incrementAndGet();
            VersionedRecord[] written = new VersionedRecord[1];
            shared.records.compute(name, (key, present) -> {
                String version = present == null ? VersionedRecord.ABSENT.version() : present.version();
                if (!version.equals(expectedVersion)) {
                    shared.refused.incrementAndGet();
                    return present;
                }
                written[0] = next(content);
                return written[0];
            });
            return Optional.ofNullable(written[0]).map(VersionedRecord::version);
        });
    }

    @Override
    public Watch watch(String name, Runnable changed) {
        return Watch.NONE;
    }

    @Override
    public void close() {
        closed = true;
    }
}
