package io.mandate.server.etcd.kv;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.mandate.etcdapi.CompactionRequest;
import io.mandate.etcdapi.CompactionResponse;
import io.mandate.etcdapi.DeleteRangeRequest;
import io.mandate.etcdapi.DeleteRangeResponse;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.PutRequest;
import io.mandate.etcdapi.PutResponse;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.RangeResponse;
import io.mandate.etcdapi.RangeStreamResponse;
import io.mandate.etcdapi.RequestOp;
import io.mandate.etcdapi.TxnRequest;
import io.mandate.etcdapi.TxnResponse;
import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.server.etcd.call.AccessControl;
import io.mandate.server.etcd.call.AnswerRoom;
import io.mandate.server.etcd.call.Caller;
import io.mandate.server.etcd.call.EtcdErrors;
import io.mandate.server.etcd.call.Headers;
import io.mandate.server.etcd.call.LongAnswers;
import io.mandate.server.etcd.call.RequestMetadata;
import io.mandate.server.etcd.call.Requirement;
import io.mandate.server.etcd.call.ResponseTranslation;
import io.mandate.server.etcd.call.UnaryResponses;
import io.mandate.server.etcd.call.Writes;
import io.mandate.server.meter.OperationCount;
import io.mandate.server.raft.Replica;
import io.mandate.server.raft.ReplicationException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * The KV service. Reads are answered from the local keyspace, after a read barrier unless the request is serializable;
 * writes are proposed. Neither is done for a caller that has left by then.
 */
public final class KvService extends KVGrpc.KVImplBase {
    private final Replica replica;
    private final AccessControl access;
    private final Headers headers;
    private final RequestTranslation translation;
    private final BoundedAnswers answers;
    private final LongRanges longRanges;
    private final Executor largeReads;
    private final PhysicalCompaction physicalCompaction;
    private final OperationCount reads;

    /**
     * Creates the service.
     *
     * @param largeReads the executor for reads of many keys, which must not delay the node's loop or other clients
     * @param reads counts the reads that are not proposed
     */
    public KvService(
            Replica replica,
            AccessControl access,
            Headers headers,
            RequestTranslation translation,
            Writes writes,
            AnswerRoom room,
            LongAnswers longAnswers,
            Executor largeReads,
            PhysicalCompaction physicalCompaction,
            OperationCount reads) {
        this.replica = replica;
        this.access = access;
        this.headers = headers;
        this.translation = translation;
        this.answers = new BoundedAnswers(room, writes, largeReads);
        this.longRanges = new LongRanges(longAnswers, headers, reads);
        this.largeReads = largeReads;
        this.physicalCompaction = physicalCompaction;
        this.reads = reads;
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> responses) {
        try {
            TxnOperation.Range range = translation.range(request);
            read(
                    request.getSerializable(),
                    range,
                    bound -> replica.keyspace().range(range, bound),
                    responses,
                    this::ranged);
        } catch (RuntimeException refused) {
            responses.onError(EtcdErrors.of(refused).asRuntimeException());
        }
    }

    private RangeResponse ranged(Outcome outcome) {
        Outcome.Ranged ranged = UnaryResponses.expect(outcome, Outcome.Ranged.class);
        return ResponseTranslation.ranged(ranged)
                .setHeader(headers.at(ranged.revision()))
                .build();
    }

    /**
     * Streams a range in parts. It first counts the keys by an ordinary read, which checks the permission and fixes the
     * revision of all parts.
     */
    @Override
    public void rangeStream(RangeRequest request, StreamObserver<RangeStreamResponse> responses) {
        Caller caller = access.caller(replica);
        RangeStreamCall call = new RangeStreamCall(
                (ServerCallStreamObserver<RangeStreamResponse>) responses,
                (part, bound) -> readPart(caller, translation.range(part), bound),
                largeReads);
        toFailedFuture(() -> {
                    TxnOperation.Range count = translation.range(
                            request.toBuilder().setCountOnly(true).build());
                    RangeStreamCall.requireStreamable(request);
                    return caller.read(
                            Requirement.of(count),
                            () -> readLocally(
                                    caller,
                                    request.getSerializable(),
                                    count,
                                    bound -> replica.keyspace().range(count, bound)));
                })
                .thenApply(outcome -> UnaryResponses.expect(outcome, Outcome.Ranged.class))
                .thenAccept(counted -> call.start(request, headers.at(counted.revision()), counted.count()))
                .exceptionally(failure -> {
                    call.fail(failure);
                    return null;
                });
    }

    private Outcome readPart(Caller caller, TxnOperation.Range part, long answerBytesMax) {
        Status permission = caller.mayStillRead(part.keys());
        if (!permission.isOk()) {
            throw permission.asRuntimeException();
        }
        if (replica.hasFailed()) {
            throw ReplicationException.stopping();
        }
        return replica.keyspace().range(part, answerBytesMax);
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> responses) {
        UnaryResponses.send(toFailedFuture(() -> write(translation.put(request))), responses, outcome -> {
            Outcome.Written written = UnaryResponses.expect(outcome, Outcome.Written.class);
            return ResponseTranslation.written(written)
                    .setHeader(headers.at(written.revision()))
                    .build();
        });
    }

    @Override
    public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> responses) {
        CompletableFuture<Outcome> result = toFailedFuture(() -> write(translation.deleteRange(request)));
        UnaryResponses.send(result, responses, outcome -> {
            Outcome.Deleted deleted = UnaryResponses.expect(outcome, Outcome.Deleted.class);
            return ResponseTranslation.deleted(deleted)
                    .setHeader(headers.at(deleted.revision()))
                    .build();
        });
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> responses) {
        String above = isEmpty(request) ? RequestMetadata.revisionAbove() : null;
        if (above != null) {
            raiseRevision(above, responses);
            return;
        }
        try {
            TxnOperation.Txn txn = translation.txn(request);
            if (txn.isReadOnly()) {
                read(
                        isSerializable(request),
                        txn,
                        bound -> replica.keyspace().read(txn, bound),
                        responses,
                        this::decided);
            } else {
                UnaryResponses.send(write(txn), responses, this::decided);
            }
        } catch (RuntimeException refused) {
            responses.onError(EtcdErrors.of(refused).asRuntimeException());
        }
    }

    private TxnResponse decided(Outcome outcome) {
        Outcome.Decided decided = UnaryResponses.expect(outcome, Outcome.Decided.class);
        return ResponseTranslation.decided(decided)
                .setHeader(headers.at(decided.revision()))
                .build();
    }

    private static boolean isEmpty(TxnRequest request) {
        return request.getCompareCount() + request.getSuccessCount() + request.getFailureCount() == 0;
    }

    private void raiseRevision(String above, StreamObserver<TxnResponse> responses) {
        long nowMicros = TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis());
        CompletableFuture<Outcome> raised = toFailedFuture(() -> write(RevisionRaise.of(above, nowMicros)));
        UnaryResponses.send(raised, responses, outcome -> {
            Outcome.Done done = UnaryResponses.expect(outcome, Outcome.Done.class);
            return TxnResponse.newBuilder()
                    .setHeader(headers.at(done.revision()))
                    .setSucceeded(true)
                    .build();
        });
    }

    /** Whether every operation of both branches is a serializable range. */
    private static boolean isSerializable(TxnRequest request) {
        return allSerializable(request.getSuccessList()) && allSerializable(request.getFailureList());
    }

    private static boolean allSerializable(List<RequestOp> operations) {
        return operations.stream()
                .allMatch(operation -> operation.hasRequestRange()
                        && operation.getRequestRange().getSerializable());
    }

    @Override
    public void compact(CompactionRequest request, StreamObserver<CompactionResponse> responses) {
        CompletableFuture<Outcome> compacted = write(new Command.Compact(request.getRevision()));
        CompletableFuture<Outcome> result = request.getPhysical()
                ? compacted.thenCompose(outcome -> outcome instanceof Outcome.Done
                        ? physicalCompaction.trimmed(request.getRevision()).thenApply(trimmed -> outcome)
                        : CompletableFuture.completedFuture(outcome))
                : compacted;
        UnaryResponses.send(
                result,
                responses,
                outcome -> CompactionResponse.newBuilder()
                        .setHeader(headers.at(UnaryResponses.expect(outcome, Outcome.Done.class)
                                .revision()))
                        .build());
    }

    /** Calls {@code start}; an exception that it throws becomes the failure of the future. */
    private static <T> CompletableFuture<T> toFailedFuture(Supplier<CompletableFuture<T>> start) {
        try {
            return start.get();
        } catch (RuntimeException refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }

    private <T> void read(
            boolean serializable,
            TxnOperation operation,
            LongFunction<Outcome> read,
            StreamObserver<T> responses,
            Function<Outcome, T> translate) {
        Caller caller = access.caller(replica);
        caller.read(Requirement.of(operation), () -> readLocally(caller, serializable, operation, read))
                .whenComplete((outcome, failure) -> {
                    if (failure == null && BoundedAnswers.isTooLarge(outcome)) {
                        LongAnswers.send(toFailedFuture(() -> longRanges.read(caller, operation)), responses);
                    } else {
                        UnaryResponses.send(outcome, failure, responses, translate);
                    }
                });
    }

    private CompletableFuture<Outcome> readLocally(
            Caller caller, boolean serializable, TxnOperation operation, LongFunction<Outcome> read) {
        Keyspace keyspace = replica.keyspace();
        boolean loading = keyspace.isReleased(); // the barrier waits for the snapshot
        Executor executor = !loading && keyspace.isSmall(operation) ? Runnable::run : largeReads;
        CompletableFuture<Void> ready =
                serializable && !loading ? CompletableFuture.completedFuture(null) : replica.readBarrier();
        LongFunction<Outcome> checkedRead = bound -> {
            if (caller.hasLeft()) {
                throw new ReplicationException(ReplicationException.Kind.TIMED_OUT, "the caller has left");
            }
            if (replica.hasFailed()) {
                throw ReplicationException.stopping();
            }
            return read.apply(bound);
        };
        return ready.thenComposeAsync(caughtUp -> answers.read(caller, checkedRead), executor)
                .thenApply(outcome -> {
                    reads.add(outcome);
                    return outcome;
                });
    }

    /** Submits a command with the call's request id. */
    private CompletableFuture<Outcome> write(Command command) {
        return answers.write(access.caller(replica), new Request(command, RequestMetadata.requestId()));
    }
}
