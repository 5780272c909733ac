package io.mandate.server.raft.membership;

import io.mandate.server.raft.codec.PeerMessages;
import io.mandate.server.raft.group.RaftReplica;
import io.mandate.server.raft.transport.PeerNetwork;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Asks members whether they are alive. An open connection does not prove that, because it stays open for a while when
 * its host is dead, paused or partitioned. A stalled member does not count as alive. Thread-safe.
 */
public final class LivenessProbe {
    private final long self;
    private final PeerNetwork network;
    private final RaftReplica groupZero;

    public LivenessProbe(long self, PeerNetwork network, RaftReplica groupZero) {
        this.self = self;
        this.network = network;
        this.groupZero = groupZero;
    }

    /** The members that answer in time, including this one. */
    public CompletableFuture<Set<Long>> runningMembers(long answerMillisMax) {
        Set<Long> running = ConcurrentHashMap.newKeySet();
        CompletableFuture<?>[] answers = groupZero.members().list().stream()
                .map(member -> isRunning(member.id(), answerMillisMax).thenAccept(runs -> {
                    if (runs) {
                        running.add(member.id());
                    }
                }))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(answers).thenApply(all -> running);
    }

    public CompletableFuture<Boolean> isRunning(long member, long answerMillisMax) {
        return member == self
                ? CompletableFuture.completedFuture(true)
                : network.call(member, 0, PeerMessages.IS_RUNNING, new byte[0], answerMillisMax)
                        .handle((answer, failure) -> failure == null);
    }
}
