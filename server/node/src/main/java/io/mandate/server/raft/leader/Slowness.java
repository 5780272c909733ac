package io.mandate.server.raft.leader;

import io.mandate.server.raft.codec.PeerMessages;
import io.mandate.server.raft.transport.PeerNetwork;
import io.mandate.server.raft.transport.TransportException;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The peer call by which a member asks another how slow it is, to decide which of them should lead. Slowness is the
 * time, in nanoseconds, that a write of the member's log takes at present, or for which another of its threads has been
 * blocked. Thread-safe.
 *
 * <p>An empty request only asks whether the member runs, and a stalled member fails it. A request of one byte asks for
 * the slowness, and the answer has eight bytes.
 */
public final class Slowness {
    /** The slowness of a member that is stalled. */
    public static final long STALLED = Long.MAX_VALUE;

    private Slowness() {}

    /**
     * Registers the handler that answers other members. The suppliers are called on the node's loop.
     *
     * @param loading whether the node loads a snapshot, during which no group should be handed to it
     */
    public static void answer(PeerNetwork network, LongSupplier own, BooleanSupplier loading) {
        network.handle(0, PeerMessages.IS_RUNNING, request -> {
            long nanos = own.getAsLong();
            if (request.length > 0) {
                return CompletableFuture.completedFuture(
                        ByteBuffer.allocate(Long.BYTES).putLong(nanos).array());
            }
            return nanos == STALLED || loading.getAsBoolean()
                    ? CompletableFuture.failedFuture(
                            new TransportException("the member is stalled, or loads a snapshot"))
                    : CompletableFuture.completedFuture(new byte[0]);
        });
    }

    /** Asks a member for its slowness. The result is empty if the member gives no valid answer. */
    public static CompletableFuture<OptionalLong> of(PeerNetwork network, long member, long answerMillisMax) {
        return network.call(member, 0, PeerMessages.IS_RUNNING, new byte[1], answerMillisMax)
                .handle((answer, _) -> answer == null || answer.length < Long.BYTES
                        ? OptionalLong.empty()
                        : OptionalLong.of(ByteBuffer.wrap(answer).getLong()));
    }
}
