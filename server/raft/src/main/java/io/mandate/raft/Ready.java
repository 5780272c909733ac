package io.mandate.raft;

import java.util.List;
import java.util.Optional;

/**
 * What the caller must do next. It
 *
 * <ol>
 *   <li>sends {@code messages};
 *   <li>persists {@code restored}, {@code hardState} and {@code entries}, in this order, and fsyncs the disk once;
 *   <li>sends {@code durableMessages}, and calls {@link RaftCore#persisted};
 *   <li>applies the entries up to {@code committedIndex}, and serves {@code reads}.
 * </ol>
 *
 * The second and the third step may lag behind, but are done in the order of the numbers. The leader's disk so works at
 * the same time as the followers' (Raft thesis §10.2.1). A message may be sent when its term is over: entries that a
 * majority had in that term are in the log of each later leader (§3.6.3).
 *
 * @param number grows by one
 * @param messages to send at once
 * @param restored the snapshot, received before, that replaces the whole log and the state machine
 * @param hardState the new term or vote
 * @param entries to append; they replace everything that the log has from the first one's index on
 * @param durableMessages to send once everything up to this number is durable
 * @param committedIndex the last committed entry; {@link RaftCore#committed} has those in memory
 * @param reads the reads that can be served, if there are any
 * @param logReads what the caller reads from its log for members that are far behind, off the thread of the core
 * @param snapshotRequests the snapshots to send to members that are further behind than the log reaches
 */
public record Ready(
        long number,
        List<Message> messages,
        Optional<Snapshot> restored,
        Optional<HardState> hardState,
        List<Entry> entries,
        List<Message> durableMessages,
        long committedIndex,
        Optional<ReadsReady> reads,
        List<LogRead> logReads,
        List<SnapshotRequest> snapshotRequests) {

    /**
     * All reads up to a ticket may be served when the entry at {@code index} is applied.
     *
     * @param leaderTerm the Raft term in which this member itself led after the reads were requested, which a majority
     *     has confirmed; 0 if another member has
     */
    public record ReadsReady(long ticket, long index, long leaderTerm) {}

    /**
     * Entries to read for a member, from {@code firstIndex} on, up to {@code bytesMax} but at least one.
     *
     * @param term the Raft term of the leader that asks
     */
    public record LogRead(long member, long term, long firstIndex, int bytesMax) {}

    /**
     * A member needs a snapshot, with which it gets a {@link Message.SnapshotReceived} of the leader's Raft term. The
     * caller tells {@link RaftCore#snapshotSent} when it is sent. A transfer to that member that is still under way,
     * also from an earlier term, serves this request too.
     */
    public record SnapshotRequest(long member, long term) {}

    /** Whether there is something to write, or to send after the writes before. */
    public boolean needsDisk() {
        return restored.isPresent() || hardState.isPresent() || !entries.isEmpty() || !durableMessages.isEmpty();
    }
}
