package io.mandate.election.store.records;

import io.mandate.election.store.LeaseBinding;
import io.mandate.election.store.RequestLimits;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.Watch;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A store that reads records and replaces them by compare-and-set, as most databases can. {@link EmulatedLeases} turns
 * such a store into a {@link io.mandate.election.store.LeaseStore}.
 *
 * <p>The name of a record has 3 to 32 characters, and consists of lower-case letters, one slash and digits, such as
 * {@code keys/4711}. The number of records is bounded, in the tens of thousands. A record is never deleted, and its
 * content is never empty.
 *
 * <p>All operations are linearizable and do not block. Every request has a timeout of at most two minutes. Failures are
 * reported through the stage, and are never thrown. If a stage fails with a {@link StoreException}, for example after a
 * timeout or a lost connection, the operation may or may not have taken effect, and may still take effect later.
 *
 * <p>An adapter may report a write as refused only if the store has said so. Neither the adapter nor its driver may
 * therefore retry a write on its own: if the first attempt took effect, the retry is refused, and the writer would
 * wrongly conclude that nothing was written. If the driver's retries cannot be turned off, the adapter must recognise
 * its own write.
 *
 * <p>Implementations are thread-safe. The conformance suite of the test kit tests these rules.
 *
 * @apiNote For integrations.
 */
public interface CasStore extends AutoCloseable {
    /**
     * Returns whether the record with this name is a lease.
     *
     * <p>An adapter that queues requests, for example for a connection, must serve requests for leases first, and must
     * never refuse them because its queue is full. A late renewal ends all terms of the process. A {@link #readAll}
     * counts as a request for leases if all its records are leases.
     */
    static boolean isLease(String name) {
        return name.startsWith("lease/");
    }

    /** Returns the guarantees of the store. They do not change while the store is open. */
    CasGuarantees guarantees();

    /** Reads a record. If the record was never written, its {@link VersionedRecord#content} is empty. */
    CompletionStage<VersionedRecord> read(String name);

    /**
     * Reads several records, and returns them in the order of the names. The records need not be read at the same
     * moment. By default each record is a separate request.
     *
     * @param names distinct names, at most {@link CasGuarantees#readAllMax}
     */
    default CompletionStage<List<VersionedRecord>> readAll(List<String> names) {
        return RequestLimits.oneByOne(names, this::read);
    }

    /**
     * Reads several records as {@link #readAll} does, but without any write to the store, for a tool that only displays
     * the records. The results may be outdated, and their versions must not be used in a write. An adapter must
     * override this method if its reads create a table or write to one.
     */
    default CompletionStage<List<VersionedRecord>> peek(List<String> names) {
        return readAll(names);
    }

    /** Returns whether the store supports {@link #list}; false by default. */
    default boolean lists() {
        return false;
    }

    /**
     * Lists the records whose names begin with the prefix, as a map from each name to a text that changes whenever the
     * record changes. Like {@link #peek}, this method writes nothing, and its result may be outdated. The stage fails
     * unless {@link #lists} returns true.
     *
     * @param prefix lower-case letters, followed by a slash
     */
    default CompletionStage<Map<String, String>> list(String prefix) {
        return CompletableFuture.failedStage(
                new StoreException(guarantees().store() + " cannot list its records: read them by their names"));
    }

    /**
     * Returns the names of the records that begin with the prefix. Unlike {@link #list}, the result has every record
     * whose write was acknowledged before this call. A move then reads only these records, instead of all that are
     * possible. By default the stage fails with an {@link UnsupportedOperationException}.
     *
     * @param prefix lower-case letters, followed by a slash
     */
    default CompletionStage<Set<String>> existing(String prefix) {
        return CompletableFuture.failedStage(
                new UnsupportedOperationException(getClass().getName() + " does not implement CasStore.existing"));
    }

    /**
     * Writes a record if the record has the expected version.
     *
     * @param expectedVersion the {@link VersionedRecord#version} that was last read or written
     * @param content the new content, at most {@link CasGuarantees#recordBytesMax} bytes of UTF-8
     * @param summary a description of the content in at most {@value #SUMMARY_CHARS_MAX} characters, for people who
     *     inspect the store; an adapter need not store it
     * @return a stage with the new version, or with an empty optional if the record had another version
     */
    CompletionStage<Optional<String>> compareAndSet(
            String name, String expectedVersion, String content, String summary);

    /**
     * Returns whether a write with a {@link Witness} can currently succeed; false by default. Such a write saves the
     * caller a read before the write.
     */
    default boolean checksWitness() {
        return false;
    }

    /**
     * Writes a record as {@link #compareAndSet(String, String, String, String)} does, but only if the second record,
     * the {@code witness}, also had its expected version at some moment between this call and the write. A store may
     * refuse the write even if both versions match; the default implementation always refuses.
     */
    default CompletionStage<Optional<String>> compareAndSet(
            String name, String expectedVersion, String content, String summary, Witness witness) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /**
     * A precondition of a write: a second record that must have a given version at some moment between the call and the
     * write. The check need not be atomic with the write.
     *
     * @param name the name of the record
     * @param version the version that was last read or written
     */
    record Witness(String name, String version) {}

    /** The maximum length of a record's summary, in characters. */
    int SUMMARY_CHARS_MAX = 200;

    /**
     * Registers a callback that runs when the record may have changed, when the watch has begun, and after the watch
     * was interrupted. Calls may come late, too often or never, because only speed depends on them.
     *
     * @param changed the callback, which must not block
     * @return the watch, or {@link Watch#NONE} if the store cannot watch
     */
    default Watch watch(String name, Runnable changed) {
        return Watch.NONE;
    }

    /**
     * Keeps a connection open whose closing other clients can detect with {@link #closedAmong}, and opens a new
     * connection whenever it is lost. This method does not block. It is the basis of
     * {@link io.mandate.election.store.LeaseStore#bindToConnection}, and is unsupported by default.
     *
     * @param ttlMillis the TTL in milliseconds; neither side may close the connection because the other side has been
     *     silent for a shorter time
     */
    default LeaseBinding keepConnection(long ttlMillis, ConnectionListener listener) {
        listener.unsupported("clients of this store cannot see each other's connections");
        return LeaseBinding.NONE;
    }

    /**
     * Returns which of the given {@linkplain #keepConnection kept connections} were closed. The result must not include
     * a connection that ended together with its server, in a restart or a failover.
     *
     * @param connections the names of the connections, at most {@link CasGuarantees#readAllMax}
     */
    default CompletionStage<Set<String>> closedAmong(Set<String> connections) {
        return CompletableFuture.completedFuture(Set.of());
    }

    /**
     * Receives the events of a kept connection. Its methods are called on any thread, in the order of the events, and
     * must not block.
     */
    interface ConnectionListener {
        /** Called when a connection has been opened. The name is short, not empty, and unique among all connections. */
        void opened(String name);

        /** Called when the connection that was opened last is lost. */
        void lost();

        /** Called if there is no connection, and there may never be one. The reason is for the log. */
        void unsupported(String reason);
    }

    /**
     * Closes this adapter. All requests in progress and all later requests fail. The adapter closes only the resources
     * that it has opened itself.
     */
    @Override
    void close();

    /**
     * A record with its version, at the time it was read.
     *
     * @param content the content; empty if the record does not exist
     * @param version an opaque version, such as an ETag. Two writes of different contents to a record never have the
     *     same version, even if the record was deleted or a failover has lost a write in between
     * @param epoch a number up to {@value #EPOCH_MAX} that grows with each failover that may have lost acknowledged
     *     writes; always 0 in a store that loses no writes. The store refuses a write that expects a version of an
     *     earlier epoch
     */
    record VersionedRecord(String content, String version, long epoch) {
        /** The largest epoch. */
        public static final long EPOCH_MAX = (1 << 23) - 1;

        /** The result of reading a record that does not exist, in a store without epochs. */
        public static final VersionedRecord ABSENT = new VersionedRecord("", "", 0);

        /** Creates a record with epoch 0, for a store without epochs. */
        public VersionedRecord(String content, String version) {
            this(content, version, 0);
        }

        /** Returns whether the record was never written. */
        public boolean isAbsent() {
            return content.isEmpty();
        }
    }
}
