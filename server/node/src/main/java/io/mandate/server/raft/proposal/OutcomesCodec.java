package io.mandate.server.raft.proposal;

import io.mandate.keyspace.api.AnswerSize;
import io.mandate.keyspace.api.MalformedDataException;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.codec.OutcomeCodec;
import io.mandate.raft.Position;
import io.mandate.server.memory.AnswerLimits;
import io.mandate.server.meter.Quoted;
import io.mandate.server.raft.ReplicationException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Encodes and decodes the leader's response to a batch of writes that a follower has forwarded. For each request, in
 * order, the response has a zero byte and the outcome, or else the code of a {@link ReplicationException.Kind}. Sizes
 * are in bytes:
 *
 * <pre>
 *   state (1): accepted or not leader | per request: 0 | outcome      or: the kind's code | index (8) | term (8)
 * </pre>
 *
 * <p>The index and term at the end belong to the last entry that the leader has applied. The follower answers its
 * clients once it has applied that entry too.
 */
public final class OutcomesCodec {
    private static final Logger LOG = LoggerFactory.getLogger(OutcomesCodec.class);

    static final byte ACCEPTED = 0;
    public static final byte NOT_LEADER = 1;

    private static final int POSITION_BYTES = 2 * Long.BYTES;

    private OutcomesCodec() {}

    public static byte[] notLeader() {
        return new byte[] {NOT_LEADER};
    }

    /**
     * Encodes the outcomes of {@code proposals}, all of which are complete.
     *
     * @param applied the last entry that this node has applied
     * @param answerBytesMax the maximum total size of the answers; those beyond it are reported as lost
     */
    public static byte[] write(List<Proposal> proposals, Position applied, long answerBytesMax) {
        List<@Nullable Outcome> outcomes = new ArrayList<>(proposals.size());
        byte[] states = new byte[proposals.size()];
        int size = 1 + states.length + POSITION_BYTES;
        long leftBytes = answerBytesMax;
        for (int i = 0; i < states.length; i++) {
            Outcome outcome = outcomeOf(proposals.get(i).outcome);
            if (outcome == null) {
                states[i] = (byte) failureOf(proposals.get(i).outcome).code();
            } else {
                long bytes = AnswerSize.of(outcome);
                if (bytes > Math.max(leftBytes, AnswerLimits.UNCOUNTED_BYTES_MAX)) {
                    outcome = new Outcome.Refused(outcome.revision(), Outcome.Refused.Reason.ANSWER_LOST);
                } else if (bytes > AnswerLimits.UNCOUNTED_BYTES_MAX) {
                    leftBytes -= bytes;
                }
                size += OutcomeCodec.size(outcome);
            }
            outcomes.add(outcome);
        }
        ByteBuffer bytes = ByteBuffer.allocate(size).put(ACCEPTED);
        for (int i = 0; i < states.length; i++) {
            bytes.put(states[i]);
            if (states[i] == 0) {
                OutcomeCodec.write(Objects.requireNonNull(outcomes.get(i)), bytes);
            }
        }
        return bytes.putLong(applied.index()).putLong(applied.term()).array();
    }

    /**
     * Decodes the response to {@code proposals}, starting after its first byte. Proposals that failed on the leader, or
     * whose outcomes are unreadable, are failed at once.
     */
    public static LeaderOutcomes read(ByteBuffer bytes, List<Proposal> proposals) {
        List<@Nullable Outcome> outcomes = new ArrayList<>(proposals.size());
        Position applied = Position.ZERO;
        try {
            for (Proposal proposal : proposals) {
                byte state = bytes.get();
                if (state != 0) {
                    proposal.fail(new ReplicationException(
                            ReplicationException.Kind.ofCode(state), "the leader failed the request"));
                }
                outcomes.add(state == 0 ? OutcomeCodec.read(bytes) : null);
            }
            applied = new Position(bytes.getLong(), bytes.getLong());
        } catch (BufferUnderflowException | IllegalArgumentException | MalformedDataException unreadable) {
            String why = "the leader's response cannot be read: " + unreadable;
            LOG.warn("response-unreadable requests={} cause={}", proposals.size(), Quoted.of(why));
            ReplicationException failure = new ReplicationException(ReplicationException.Kind.LEADER_CHANGED, why);
            proposals.subList(outcomes.size(), proposals.size()).forEach(proposal -> proposal.fail(failure));
        }
        return new LeaderOutcomes(proposals, outcomes, applied);
    }

    private static @Nullable Outcome outcomeOf(CompletableFuture<Outcome> future) {
        return future.isCompletedExceptionally() ? null : future.join();
    }

    private static ReplicationException.Kind failureOf(CompletableFuture<Outcome> future) {
        try {
            future.join();
            throw new AssertionError("the proposal did not fail");
        } catch (CompletionException failed) {
            ReplicationException.Kind kind = ReplicationException.kindOf(failed);
            return kind == null ? ReplicationException.Kind.LEADER_CHANGED : kind;
        }
    }
}
