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
 * Executes the reads whose responses are too large to build as one protobuf message, and returns each as a
 * {@link LongAnswer} that is encoded while it is sent. There is one for each group. Thread-safe.
 *
 * <p>Such a response is a list of references into the keyspace, so it shows one revision however slowly it is sent. It
 * pins that revision, so values that are deleted and compacted meanwhile still count towards the store's memory. If the
 * store needs that memory, the pin is revoked and the response is aborted.
 *
 * @param room where the memory for the references is reserved
 */
public record LongAnswers(Replica replica, AnswerRoom room, Executor largeReads) {
    /** The heap for one entry of a response: a reference in a list with spare capacity, or a lease id. */
    private static final int REFERENCE_BYTES = 8;

    /**
     * Runs a read, and reserves memory for its response. If it must wait for the memory, it reads again afterwards. The
     * memory is released when the call ends, at the latest.
     *
     * @param oldestRevision the oldest revision that {@code source} reads at; {@link Long#MAX_VALUE} for the latest
     * @param source performs the read, and throws if the read is refused. It runs off the node's loop, perhaps twice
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

    /**
     * Sends a {@link LongAnswer} in place of a protobuf response. The cast is safe because the gRPC port, the JSON
     * gateway and the in-process server all check for this type.
     */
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
