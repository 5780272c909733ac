package io.mandate.server.etcd.call;

import io.grpc.stub.StreamObserver;
import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.KeyspaceReleasedException;
import io.mandate.keyspace.api.Pin;
import io.mandate.keyspace.api.PinRevokedException;
import io.mandate.server.memory.LongAnswer;
import io.mandate.server.memory.LongMessage;
import io.mandate.server.raft.Replica;
import io.mandate.server.raft.ReplicationException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Reads the answers of one group that are too large to be built whole. Thread-safe.
 *
 * <p>Such an answer is a list of references into the keyspace, so it stays that of one revision however slowly it is
 * sent. Its pin keeps the values counted as data of the store when they are deleted and compacted meanwhile. If the
 * store needs that memory, the pin is revoked, and the answer is aborted.
 *
 * @param room counts the references
 */
public record LongAnswers(Replica replica, AnswerRoom room, Executor largeReads) {
    /** A reference in a list that has room to grow, or the id of a lease. */
    private static final int REFERENCE_BYTES = 8;

    /**
     * Reads when there is room for the answer, which ends with its call at the latest.
     *
     * @param oldestRevision the oldest that {@code source} reads at; {@link Long#MAX_VALUE} for the latest
     * @param source runs off the node's loop, perhaps twice, and throws the refusal
     */
    public CompletableFuture<LongAnswer> read(
            Caller caller, long oldestRevision, Function<Keyspace, List<LongMessage>> source) {
        return read(caller, oldestRevision, source, 0);
    }

    private CompletableFuture<LongAnswer> read(
            Caller caller, long oldestRevision, Function<Keyspace, List<LongMessage>> source, long reservedBytes) {
        return CompletableFuture.completedFuture(source)
                .thenApplyAsync(same -> pinned(caller, oldestRevision, source), largeReads)
                .whenComplete((answer, failure) -> {
                    if (failure != null) {
                        room.release(reservedBytes);
                    }
                })
                .thenCompose(answer -> {
                    long leaves = answer.messages().stream()
                            .mapToLong(LongMessage::leaves)
                            .sum();
                    long bytes = reservedBytes > 0 ? reservedBytes : REFERENCE_BYTES * leaves;
                    if (reservedBytes == 0 && !room.tryReserve(bytes)) {
                        answer.abort("there is no room for it");
                        return room.reserve(bytes).thenCompose(reserved -> read(caller, oldestRevision, source, bytes));
                    }
                    answer.ended().thenRun(() -> room.release(bytes));
                    caller.onEnd(() -> answer.abort("its call has ended"));
                    return CompletableFuture.completedFuture(answer);
                });
    }

    private LongAnswer pinned(Caller caller, long oldestRevision, Function<Keyspace, List<LongMessage>> source) {
        if (caller.hasLeft()) {
            throw new ReplicationException(ReplicationException.Kind.TIMED_OUT, "the caller has left");
        }
        if (replica.hasFailed()) {
            throw ReplicationException.stopping();
        }
        Keyspace keyspace = replica.keyspace();
        Pin.Own pin = keyspace.pinForAnswer(Math.min(oldestRevision, keyspace.revision()));
        try {
            if (replica.keyspace() != keyspace) {
                throw new KeyspaceReleasedException(); // nobody would revoke the pin
            }
            List<LongMessage> messages = source.apply(keyspace);
            messages.forEach(LongAnswers::requireSendable);
            LongAnswer answer = new LongAnswer(messages, largeReads, pin::advanced);
            answer.ended().thenRun(pin::close);
            pin.onRevoked(() -> abortIfRevoked(answer, pin));
            abortIfRevoked(answer, pin);
            return answer;
        } catch (RuntimeException | Error failed) {
            pin.close();
            throw failed;
        }
    }

    private static void abortIfRevoked(LongAnswer answer, Pin.Own pin) {
        try {
            pin.requireNotRevoked();
        } catch (PinRevokedException revoked) {
            answer.abort(String.valueOf(revoked.getMessage()));
        }
    }

    private static void requireSendable(LongMessage message) {
        if (message.bytes() > Integer.MAX_VALUE) {
            throw EtcdErrors.MESSAGE_TOO_LARGE.asRuntimeException();
        }
    }

    /** Sends an answer in the place of a response. Every transport of a node knows this class. */
    @SuppressWarnings("unchecked")
    public static void send(LongAnswer answer, StreamObserver<?> responses) {
        ((StreamObserver<Object>) responses).onNext(answer);
    }

    /** Sends the only answer of a call, or its failure. */
    @SuppressWarnings("unchecked")
    public static void send(CompletableFuture<?> answer, StreamObserver<?> responses) {
        UnaryResponses.send(answer, (StreamObserver<Object>) responses, same -> same);
    }
}
