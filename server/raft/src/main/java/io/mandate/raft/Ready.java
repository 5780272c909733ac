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
 * The second and the third step may lag behind, but are done in the order of the numbers. In this way the leader writes
 * its disk in parallel with the followers (Raft thesis §10.2.1). It is safe to send a message after its term is over,
 * because entries that a majority had in that term are in the log of each later leader (§3.6.3).
 *
 * @param number the sequence number, which grows by one with each Ready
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
     * @param leaderTerm the Raft term in which a majority confirmed this member as the leader after the reads were
     *     requested; 0 if the leader that confirmed the reads is another member
     */
    public record ReadsReady(long ticket, long index, long leaderTerm) {}

    /**
     * Entries to read for a member, from {@code firstIndex} on, up to {@code bytesMax} but at least one.
     *
     * @param term the Raft term of the leader that asks
     */
    public record LogRead(long member, long term, long firstIndex, int bytesMax) {}

    /**
     * Asks the caller to send a snapshot to a member, whose own caller then delivers a {@link Message.SnapshotReceived}
     * with the leader's Raft term. The caller calls {@link RaftCore#snapshotSent} when the transfer has ended. A
     * transfer to that member that is still under way, even from an earlier term, serves this request too.
     */
    public record SnapshotRequest(long member, long term) {}

    /** Whether this Ready has something to write, or messages that must wait for earlier writes. */
    public boolean needsDisk() {
        return restored.isPresent() || hardState.isPresent() || !entries.isEmpty() || !durableMessages.isEmpty();
    }
}
