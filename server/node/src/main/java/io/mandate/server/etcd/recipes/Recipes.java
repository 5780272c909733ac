package io.mandate.server.etcd.recipes;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Compare;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.KeyValue;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.server.etcd.call.Caller;
import io.mandate.server.etcd.call.EtcdErrors;
import io.mandate.server.etcd.call.Requirement;
import io.mandate.server.etcd.call.RetryingReadBarrier;
import io.mandate.server.etcd.call.UnaryResponses;
import io.mandate.server.etcd.call.Writes;
import io.mandate.server.raft.Replica;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The keyspace operations that the Election and Lock services share, executed with the permissions of one caller:
 * granting a lease, and writing, reading and deleting keys in the queue of waiters. As in etcd, all errors have the
 * status UNKNOWN. Thread-safe.
 */
final class Recipes {
    /** The TTL of a lease that is granted for a caller without one: etcd's. */
    private static final long LEASE_MILLIS = 60_000;

    private final Replica replica;
    private final Writes writes;
    private final Caller caller;
    private final RetryingReadBarrier barrier;

    Recipes(Replica replica, Writes writes, Caller caller) {
        this.caller = caller;
        this.replica = replica;
        this.writes = writes;
        this.barrier = new RetryingReadBarrier(replica);
    }

    /**
     * Checks that the caller may read the queue, and completes with {@code leaseId}, or with the id of a new lease if
     * {@code leaseId} is 0.
     */
    CompletableFuture<Long> leaseFor(KeyRange queue, long leaseId) {
        return caller.authorize(Requirement.read(queue)).thenCompose(version -> lease(leaseId));
    }

    private CompletableFuture<Long> lease(long leaseId) {
        if (leaseId != 0) {
            return CompletableFuture.completedFuture(leaseId);
        }
        long newLeaseId = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        return expect(
                        writes.submitDetached(caller, Request.of(new Command.LeaseGrant(newLeaseId, LEASE_MILLIS))),
                        Outcome.Granted.class)
                .thenApply(Outcome.Granted::leaseId);
    }

    /** Proposes a transaction that creates or changes a key; a refusal fails the future with etcd's text. */
    CompletableFuture<Outcome.Decided> write(TxnOperation.Txn txn) {
        return expect(writes.submitDetached(caller, Request.of(txn)), Outcome.Decided.class);
    }

    /** Proposes a command that only deletes; a refusal fails the future with etcd's text. */
    <O extends Outcome> CompletableFuture<O> delete(Command command, Class<O> expected) {
        return expect(writes.submitDetached(caller, Request.of(command)), expected);
    }

    /**
     * Deletes the key of a caller that has stopped waiting. It skips authorization, because the caller's token may have
     * expired.
     */
    void leaveQueue(Bytes key, long createRevision) {
        replica.propose(Request.of(deleteIfCreatedAt(key, createRevision)));
    }

    static TxnOperation.Txn deleteIfCreatedAt(Bytes key, long createRevision) {
        return ifCreatedAt(
                key, createRevision, List.of(new TxnOperation.DeleteRange(KeyRange.single(key), false)), List.of());
    }

    private static <O extends Outcome> CompletableFuture<O> expect(
            CompletableFuture<Outcome> result, Class<O> expected) {
        return result.thenApply(outcome -> UnaryResponses.expect(outcome, expected));
    }

    CompletableFuture<Outcome.Ranged> read(TxnOperation.Range range) {
        return caller.read(
                Requirement.read(range.keys()),
                () -> replica.readBarrier()
                        .thenApply(read -> (Outcome.Ranged) replica.keyspace().range(range)));
    }

    /**
     * Reads the key of a caller that has reached the front of the queue. The read is linearizable, and waits for as
     * long as the store has no leader.
     */
    CompletableFuture<Outcome.Ranged> readOwn(Bytes key, CompletableFuture<?> call) {
        return barrier.passed(call).thenApply(read ->
                (Outcome.Ranged) replica.keyspace().range(TxnOperation.Range.latest(KeyRange.single(key))));
    }

    /** Reads the first key in the queue. */
    static TxnOperation.Range firstCreated(KeyRange keys) {
        return new TxnOperation.Range(
                keys,
                0,
                1,
                TxnOperation.Range.SortOrder.ASCENDING,
                TxnOperation.Range.SortTarget.CREATE_REVISION,
                false,
                false,
                0,
                0,
                0,
                0);
    }

    static TxnOperation.Txn ifCreatedAt(
            Bytes key, long createRevision, List<TxnOperation> then, List<TxnOperation> otherwise) {
        return new TxnOperation.Txn(
                List.of(Compare.number(key, Compare.Target.CREATE_REVISION, Compare.Relation.EQUAL, createRevision)),
                then,
                otherwise);
    }

    static @Nullable KeyValue first(Outcome outcome) {
        List<KeyValue> found = ((Outcome.Ranged) outcome).keyValues();
        return found.isEmpty() ? null : found.get(0);
    }

    /** Sends the translated value of {@code result}, or its failure. */
    static <R, RespT> void send(
            CompletableFuture<R> result, StreamObserver<RespT> responses, Function<R, RespT> translate) {
        result.whenComplete((outcome, failure) -> {
            if (((ServerCallStreamObserver<RespT>) responses).isCancelled()) {
                return;
            }
            if (failure == null) {
                responses.onNext(translate.apply(outcome));
                responses.onCompleted();
            } else {
                responses.onError(toUnknown(failure));
            }
        });
    }

    /** The exception for a failure: all errors of these services have the code UNKNOWN. */
    static StatusRuntimeException toUnknown(Throwable failure) {
        return unknown(EtcdErrors.of(failure).getDescription());
    }

    static StatusRuntimeException unknown(@Nullable String text) {
        return Status.UNKNOWN.withDescription(text).asRuntimeException();
    }
}
