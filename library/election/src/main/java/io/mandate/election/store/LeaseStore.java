package io.mandate.election.store;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A linearizable store of keys with versions, and of leases that take their keys with them when they end. The smallest
 * interface that an election needs.
 *
 * <p>Every operation is linearizable: it takes effect at one moment between call and answer. No operation blocks its
 * caller. Answers come on any thread; stages that depend on them must return at once.
 *
 * <p>A stage that fails with a {@link StoreException} leaves open whether the operation took effect, or will. Arguments
 * out of their bounds are refused by an {@link IllegalArgumentException}, thrown or in the stage; every other failure
 * is in the stage and is not thrown. Implementations are thread-safe and bound how long an answer may take; each must
 * pass the conformance suite of the test kit. The library checks every answer, so an adapter that throws or returns
 * null cannot harm an election; it is treated like a store that does not answer.
 */
public interface LeaseStore extends AutoCloseable {
    /** Longest key, in bytes of UTF-8. Keys and values with half a surrogate pair are refused: UTF-8 has none. */
    int KEY_BYTES_MAX = 1_024;

    /** Longest value, in bytes of UTF-8. */
    int VALUE_BYTES_MAX = 65_536;

    /** Most entries that one {@link #list} may ask for. */
    int LIST_MAX = 10_000;

    /** Most items of one batch: each is two of the 128 operations that etcd allows in a transaction by default. */
    int BATCH_MAX = 100;

    /** What an election may rely on; the same for as long as the store is open. */
    StoreGuarantees guarantees();

    /** The entry of a key; empty if there is no such key, or if its lease has ended. */
    CompletionStage<Optional<Entry>> read(String key);

    /**
     * The entries whose keys begin with a prefix, in the order of their creation. A store may leave out those whose
     * keys have a slash after the prefix: elections need no others.
     *
     * @param limit 1 to {@value #LIST_MAX}; if there are more entries, those created first are returned
     */
    CompletionStage<List<Entry>> list(String prefix, int limit);

    /**
     * Writes a key if it has the expected version.
     *
     * @param expectedVersion {@link Entry#version} of the entry to replace, or 0 if there must be no such key
     * @param leaseId the key ends with this lease; 0 for a key that stays
     */
    CompletionStage<CasResult> compareAndSet(String key, long expectedVersion, String value, long leaseId);

    /**
     * Deletes a key if it was created at this version: a later key of the same name stays.
     *
     * @param creation {@link Entry#creation}
     * @return true if it was deleted now; false if there was no such key
     */
    CompletionStage<Boolean> delete(String key, long creation);

    /**
     * Grants a lease that ends unless it is renewed.
     *
     * @param ttlMillis at least {@link StoreGuarantees#ttlMillisMin}, and a multiple of its step
     */
    CompletionStage<LeaseGrant> grant(long ttlMillis);

    /**
     * Renews a lease for its whole TTL, counted from a moment between call and answer.
     *
     * @return the TTL in milliseconds; empty if there is no such lease, and then there never will be
     */
    CompletionStage<Optional<Long>> renew(long leaseId);

    /**
     * As {@link #renew}, for a lease whose holder leads nothing, and waits. If renewals are expensive, the store may
     * keep such a lease for longer than its TTL, and write nothing now; then it notices later that the holder has died,
     * and the holder, that its lease was revoked.
     */
    default CompletionStage<Optional<Long>> renewStandby(long leaseId) {
        return renew(leaseId);
    }

    /**
     * Asks the store to end a lease early: a grace after this client's connection was closed, unless the lease is
     * renewed meanwhile. That holds from the renewal on that the listener is asked for. Silence is no closed
     * connection, and neither is a restart or a failover of the store. A store that wraps another one must forward this
     * method.
     *
     * @param lease granted here, and not bound yet
     * @param graceMillis at least 1, and less than the TTL
     */
    default LeaseBinding bindToConnection(LeaseGrant lease, long graceMillis, LeaseBinding.Listener listener) {
        listener.unsupported("this store does not report closed connections");
        return LeaseBinding.NONE;
    }

    /** Ends a lease with its keys; harmless if it has ended. */
    CompletionStage<Void> revoke(long leaseId);

    /**
     * Ends a lease whose holder has stopped renewing it. Where {@linkplain StoreGuarantees.Expiry#OBSERVER observers}
     * end leases, the keys of a dead holder stay until one client has observed its lease for as long as it lasts. A
     * caller that would leave before that calls this method for the lease of a key that it has read, and reads again if
     * the answer is true.
     *
     * <p>The answer comes at once if the lease seems to have been renewed in time. Otherwise it comes when the lease is
     * renewed or has ended, so it may take as long as the lease lasts. A store that wraps another one must forward this
     * method.
     *
     * @return true if the lease has ended; false if it lives, or if the store ends leases by itself
     */
    default CompletionStage<Boolean> endIfAbandoned(long leaseId) {
        return CompletableFuture.completedFuture(false);
    }

    /**
     * Calls back when keys that begin with a prefix, and that {@link #list} returns, may have changed. Also calls back
     * when the watch has begun, and when it was interrupted, because earlier changes were not seen. Calls may come
     * late, too often, or never: only speed may depend on them. A store that cannot watch, or is closed, returns
     * {@link Watch#NONE}.
     *
     * @param changed returns at once
     */
    Watch watch(String prefix, Runnable changed);

    /**
     * Reads several keys; the answers are in the order of the keys. Batches exist for speed: each item is linearizable
     * by itself, but the items need not be of one moment. By default the items are separate requests. If a batch fails,
     * the outcome of every item is unknown.
     *
     * @param keys at most {@value #BATCH_MAX}
     */
    default CompletionStage<List<Optional<Entry>>> readAll(List<String> keys) {
        RequestLimits.requireBatch(keys.size());
        return RequestLimits.oneByOne(keys, this::read);
    }

    /**
     * As {@link #list}, for several prefixes; a batch as {@link #readAll}.
     *
     * @param prefixes at most {@value #BATCH_MAX}
     * @param limit for each prefix
     */
    default CompletionStage<List<List<Entry>>> listAll(List<String> prefixes, int limit) {
        RequestLimits.requireBatch(prefixes.size());
        return RequestLimits.oneByOne(prefixes, prefix -> list(prefix, limit));
    }

    /**
     * As {@link #compareAndSet}, for several keys of one lease; a batch as {@link #readAll}. Several keys may get the
     * same version, so no two may be equal up to their last slash.
     *
     * @param changes at most {@value #BATCH_MAX}
     * @param leaseId for all of them
     */
    default CompletionStage<List<CasResult>> compareAndSetAll(List<ConditionalPut> changes, long leaseId) {
        RequestLimits.requireBatchOfWrites(
                changes.stream().map(ConditionalPut::key).toList());
        return RequestLimits.oneByOne(
                changes, change -> compareAndSet(change.key(), change.expectedVersion(), change.value(), leaseId));
    }

    /**
     * As {@link #delete}, for several keys; a batch as {@link #readAll}. No two keys may be equal up to their last
     * slash.
     *
     * @param removals at most {@value #BATCH_MAX}
     */
    default CompletionStage<List<Boolean>> deleteAll(List<ConditionalDelete> removals) {
        RequestLimits.requireBatchOfWrites(
                removals.stream().map(ConditionalDelete::key).toList());
        return RequestLimits.oneByOne(removals, removal -> delete(removal.key(), removal.creation()));
    }

    /**
     * As {@link #watch}, and reports which key may have changed.
     *
     * @param changed gets the key, or empty if any key may have changed; returns at once
     */
    default Watch watchKeys(String prefix, Consumer<Optional<String>> changed) {
        return watch(prefix, () -> changed.accept(Optional.empty()));
    }

    /** Whether {@link #close} was called here. Elections refuse to begin on a closed store. */
    boolean isClosed();

    /** Fails all requests that are under way, and all later ones. Leases are not revoked. */
    @Override
    void close();
}
