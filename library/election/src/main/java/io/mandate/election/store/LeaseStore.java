package io.mandate.election.store;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A linearizable store of versioned keys, and of leases whose keys are deleted when the lease ends. This is the
 * smallest interface that an election needs. Applications get a store from an adapter or from {@link Stores}, and pass
 * it to the builders.
 *
 * <p>Every operation is linearizable: it takes effect at one moment between the call and the answer. No operation
 * blocks its caller. A stage may complete on any thread, so dependent stages must not block.
 *
 * <p>If a stage fails with a {@link StoreException}, the operation may or may not have taken effect, and may still take
 * effect later. An argument that is out of bounds causes an {@link IllegalArgumentException}, which is either thrown or
 * reported through the stage. Every other failure is reported through the stage, and is never thrown.
 *
 * <p>An implementation must be thread-safe, have a timeout for every request, and pass the conformance suite of the
 * test kit. The library checks every answer, so an adapter that throws or returns null cannot harm an election; it is
 * treated like a store that does not answer.
 *
 * @apiNote For applications.
 */
public interface LeaseStore extends AutoCloseable {
    /**
     * The maximum length of a key, in bytes of UTF-8. Keys and values with an unpaired surrogate are refused, because
     * UTF-8 cannot encode them.
     */
    int KEY_BYTES_MAX = 1_024;

    /** The maximum length of a value, in bytes of UTF-8. */
    int VALUE_BYTES_MAX = 65_536;

    /** The maximum number of entries that one {@link #list} may request. */
    int LIST_MAX = 10_000;

    /**
     * The maximum number of items in one batch. The limit is below the 128 operations that etcd allows in one
     * transaction by default.
     */
    int BATCH_MAX = 100;

    /** Returns the guarantees that an election may rely on. They do not change while the store is open. */
    StoreGuarantees guarantees();

    /** Reads the entry of a key. The result is empty if the key does not exist, or if its lease has ended. */
    CompletionStage<Optional<Entry>> read(String key);

    /**
     * Reads the entries whose keys begin with the prefix, in the order of their creation. A store may omit keys that
     * have a slash after the prefix, because elections do not need them.
     *
     * @param limit the maximum number of entries, from 1 to {@value #LIST_MAX}; if more entries exist, the oldest are
     *     returned
     */
    CompletionStage<List<Entry>> list(String prefix, int limit);

    /**
     * Finds the keys that begin with one of the prefixes, including the keys that have further slashes. A move uses
     * this method to find the locks that are held. It may be slow, and it is not linearizable: the result has every key
     * that exists throughout the call, in any order, and may have keys whose lease has ended. Only a result of at least
     * {@value #LIST_MAX} entries may be incomplete. A caller that no longer needs the result may cancel the stage.
     *
     * <p>By default this method calls {@link #list}, so a store whose lists omit keys must override it. A store that
     * wraps another store must forward it. The default stage fails with an {@link UnsupportedOperationException} if
     * {@linkplain StoreGuarantees.Expiry#OBSERVER observers} end the store's leases, because such stores omit keys.
     */
    default CompletionStage<List<Entry>> scan(List<String> prefixes) {
        if (guarantees().expiry() == StoreGuarantees.Expiry.OBSERVER) {
            return CompletableFuture.failedStage(
                    new UnsupportedOperationException(getClass().getName() + " does not implement LeaseStore.scan"));
        }
        return RequestLimits.oneByOne(prefixes, prefix -> list(prefix, LIST_MAX))
                .thenApply(lists -> lists.stream().flatMap(List::stream).toList());
    }

    /**
     * Writes a key if the key has the expected version.
     *
     * @param expectedVersion the {@link Entry#version} of the entry to replace, or 0 if the key must not exist
     * @param leaseId the lease whose end deletes the key, or 0 for a key without a lease
     */
    CompletionStage<CasResult> compareAndSet(String key, long expectedVersion, String value, long leaseId);

    /**
     * Deletes a key if the key was created at the given version. A key of the same name that was created later is not
     * deleted.
     *
     * @param creation the {@link Entry#creation} of the key
     * @return a stage with true if this call deleted the key, and with false if there was no such key
     */
    CompletionStage<Boolean> delete(String key, long creation);

    /**
     * Grants a new lease, which ends unless it is renewed within its TTL.
     *
     * @param ttlMillis the TTL in milliseconds: at least {@link StoreGuarantees#ttlMillisMin}, and a multiple of
     *     {@link StoreGuarantees#ttlMillisStep}
     */
    CompletionStage<LeaseGrant> grant(long ttlMillis);

    /**
     * Renews a lease for its whole TTL, counted from a moment between the call and the answer.
     *
     * @return a stage with the TTL in milliseconds, or with an empty optional if the lease does not exist. An ended
     *     lease never exists again
     */
    CompletionStage<Optional<Long>> renew(long leaseId);

    /**
     * Renews a lease whose holder leads nothing and only waits. By default this method calls {@link #renew}.
     *
     * <p>If renewals are expensive, a store may keep such a lease for longer than its TTL and skip the write. The store
     * then takes longer to notice that the holder has died, and the holder takes longer to notice that its lease was
     * revoked.
     */
    default CompletionStage<Optional<Long>> renewStandby(long leaseId) {
        return renew(leaseId);
    }

    /**
     * Asks the store to end a lease early, a grace period after this client's connection was closed, unless the lease
     * is renewed within the grace. The binding takes effect with the renewal that the store requests through the
     * listener.
     *
     * <p>A silent connection does not count as closed, and neither does a connection that ends in a restart or a
     * failover of the store. By default the listener is told that binding is unsupported, so a store that wraps another
     * store must forward this method.
     *
     * @param lease a lease that this store object has granted, and that is not bound yet
     * @param graceMillis the grace in milliseconds: at least 1, and less than the TTL
     */
    default LeaseBinding bindToConnection(LeaseGrant lease, long graceMillis, LeaseBinding.Listener listener) {
        listener.unsupported("this store does not report closed connections");
        return LeaseBinding.NONE;
    }

    /** Ends a lease and deletes its keys. Has no effect if the lease has already ended. */
    CompletionStage<Void> revoke(long leaseId);

    /**
     * Ends a lease if its holder has stopped renewing it.
     *
     * <p>In a store where {@linkplain StoreGuarantees.Expiry#OBSERVER observers} end leases, the keys of a dead holder
     * stay until one client has observed the lease for its whole duration. A caller that would not wait so long on its
     * own calls this method for the lease of a key that it has read, and reads the key again if the answer is true.
     *
     * <p>The stage completes at once if the lease seems to have been renewed in time. Otherwise it completes when the
     * lease is renewed or has ended, which may take as long as the lease lasts. A store that wraps another store must
     * forward this method.
     *
     * @return a stage with true if the lease has ended, and with false if the lease is alive or the store ends leases
     *     itself
     */
    default CompletionStage<Boolean> endIfAbandoned(long leaseId) {
        return CompletableFuture.completedFuture(false);
    }

    /**
     * Registers a callback that runs when keys with the prefix may have changed. The watch covers the keys that
     * {@link #list} returns. The callback also runs when the watch has begun and after it was interrupted, because
     * changes may have been missed.
     *
     * <p>Calls may come late, too often or never, so only speed may depend on them, and never correctness. A store that
     * cannot watch, or is closed, returns {@link Watch#NONE}.
     *
     * @param changed the callback, which must not block
     */
    Watch watch(String prefix, Runnable changed);

    /**
     * Reads several keys in one batch, and returns the entries in the order of the keys.
     *
     * <p>Batches exist only for speed. Each item is linearizable by itself, but the items need not take effect at the
     * same moment. If a batch fails, the outcome of every item is unknown. By default each item is a separate request.
     *
     * @param keys at most {@value #BATCH_MAX} keys
     */
    default CompletionStage<List<Optional<Entry>>> readAll(List<String> keys) {
        RequestLimits.requireBatch(keys.size());
        return RequestLimits.oneByOne(keys, this::read);
    }

    /**
     * {@linkplain #list Lists} several prefixes in one batch, under the rules for batches that {@link #readAll}
     * describes.
     *
     * @param prefixes at most {@value #BATCH_MAX} prefixes
     * @param limit the maximum number of entries for each prefix
     */
    default CompletionStage<List<List<Entry>>> listAll(List<String> prefixes, int limit) {
        RequestLimits.requireBatch(prefixes.size());
        return RequestLimits.oneByOne(prefixes, prefix -> list(prefix, limit));
    }

    /**
     * {@linkplain #compareAndSet Writes} several keys of one lease in one batch, under the rules for batches that
     * {@link #readAll} describes. Several keys may get the same version, so no two keys may be equal up to their last
     * slash.
     *
     * @param changes at most {@value #BATCH_MAX} writes
     * @param leaseId the lease of all the keys, or 0 for none
     */
    default CompletionStage<List<CasResult>> compareAndSetAll(List<ConditionalPut> changes, long leaseId) {
        RequestLimits.requireBatchOfWrites(
                changes.stream().map(ConditionalPut::key).toList());
        return RequestLimits.oneByOne(
                changes, change -> compareAndSet(change.key(), change.expectedVersion(), change.value(), leaseId));
    }

    /**
     * {@linkplain #delete Deletes} several keys in one batch, under the rules for batches that {@link #readAll}
     * describes. No two keys may be equal up to their last slash.
     *
     * @param removals at most {@value #BATCH_MAX} deletes
     */
    default CompletionStage<List<Boolean>> deleteAll(List<ConditionalDelete> removals) {
        RequestLimits.requireBatchOfWrites(
                removals.stream().map(ConditionalDelete::key).toList());
        return RequestLimits.oneByOne(removals, removal -> delete(removal.key(), removal.creation()));
    }

    /**
     * Registers a callback as {@link #watch} does, and tells the callback which key may have changed.
     *
     * @param changed the callback, which must not block. It receives the key, or an empty optional if any key may have
     *     changed
     */
    default Watch watchKeys(String prefix, Consumer<Optional<String>> changed) {
        return watch(prefix, () -> changed.accept(Optional.empty()));
    }

    /** Returns whether {@link #close} was called on this object. Elections refuse to start on a closed store. */
    boolean isClosed();

    /**
     * Closes this client of the store. All requests in progress and all later requests fail. Leases are not revoked, so
     * close the elections first.
     */
    @Override
    void close();
}
