package io.mandate.server.etcd.console;

import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseGrant;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.StoreGuarantees;
import io.mandate.election.store.Watch;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Compare;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.KeyValue;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.server.etcd.call.Caller;
import io.mandate.server.etcd.call.Requirement;
import io.mandate.server.etcd.call.UnaryResponses;
import io.mandate.server.etcd.call.Writes;
import io.mandate.server.raft.Replica;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Adapts the local replica to the election library's {@link LeaseStore}, so that the web console can run, pause and
 * resume jobs with the library's code. Only reads and compare-and-set are supported. Each request is authorized as if
 * the console's user had sent it to the KV service, and fails with the same status. Thread-safe.
 */
record CallerStore(Replica replica, Writes writes, Caller caller) implements LeaseStore {
    @Override
    public StoreGuarantees guarantees() {
        return new StoreGuarantees("this node", StoreGuarantees.Expiry.NOBODY, 1, 1, true, false);
    }

    @Override
    public CompletionStage<Optional<Entry>> read(String key) {
        return range(KeyRange.single(Bytes.utf8(key)), 1)
                .thenApply(found -> found.stream().findAny());
    }

    @Override
    public CompletionStage<List<Entry>> list(String prefix, int limit) {
        return range(KeyRange.prefix(Bytes.utf8(prefix)), limit);
    }

    private CompletableFuture<List<Entry>> range(KeyRange keys, int limit) {
        return caller.read(
                Requirement.read(keys),
                () -> replica.readBarrier()
                        .thenApply(caughtUp -> entries(KeySection.first(replica.keyspace(), keys, limit))));
    }

    /** Converts the keys to entries. Values that are too long to be the library's are skipped. */
    private static List<Entry> entries(Outcome.Ranged found) {
        return found.keyValues().stream()
                .filter(key -> key.value().size() <= VALUE_BYTES_MAX)
                .sorted(Comparator.comparingLong(KeyValue::createRevision))
                .map(key -> new Entry(
                        text(key.key()), text(key.value()), key.modRevision(), key.createRevision(), key.leaseId()))
                .toList();
    }

    private static String text(Bytes bytes) {
        return new String(bytes.sharedArray(), StandardCharsets.UTF_8);
    }

    @Override
    public CompletionStage<CasResult> compareAndSet(String key, long expectedVersion, String value, long leaseId) {
        Bytes name = Bytes.utf8(key);
        TxnOperation.Txn swap = new TxnOperation.Txn(
                List.of(Compare.number(name, Compare.Target.MOD_REVISION, Compare.Relation.EQUAL, expectedVersion)),
                List.of(
                        new TxnOperation.Put(name, Bytes.utf8(value), leaseId, false, false, false),
                        KeySection.range(KeyRange.single(name), 1)),
                List.of());
        return writes.submit(caller, Request.of(swap)).thenCompose(outcome -> {
            Outcome.Decided decided = UnaryResponses.expect(outcome, Outcome.Decided.class);
            return decided.succeeded()
                    ? CompletableFuture.<CasResult>completedFuture(new CasResult.Written(
                            entries((Outcome.Ranged) decided.outcomes().get(1)).get(0)))
                    : read(key).<CasResult>thenApply(present -> new CasResult.Refused(present.orElse(null)));
        });
    }

    @Override
    public CompletionStage<Boolean> delete(String key, long creation) {
        return refused();
    }

    @Override
    public CompletionStage<LeaseGrant> grant(long ttlMillis) {
        return refused();
    }

    @Override
    public CompletionStage<Optional<Long>> renew(long leaseId) {
        return refused();
    }

    @Override
    public CompletionStage<Void> revoke(long leaseId) {
        return refused();
    }

    private static <A> CompletionStage<A> refused() {
        return CompletableFuture.failedStage(new StoreException("the console deletes no key and holds no lease"));
    }

    @Override
    public Watch watch(String prefix, Runnable changed) {
        return Watch.NONE;
    }

    @Override
    public boolean isClosed() {
        return false;
    }

    @Override
    public void close() {}
}
