package io.mandate.server.raft.proposal;

import io.mandate.keyspace.api.Request;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.memory.Share;
import io.mandate.server.raft.RaftSettings;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** Counts the proposals of a group that wait for their outcome on this node, and limits them. Thread-safe. */
final class PendingProposals {
    /**
     * The maximum number of pending proposals in one group; more are refused. It is etcd's limit of unapplied entries.
     */
    static final int COUNT_MAX = 5_000;

    /**
     * The maximum total {@linkplain #weightOf weight} of the proposals of all groups, which is dozens of the largest
     * requests. A small memory budget lowers it.
     */
    static final int BYTES_MAX = 128 << 20;

    /**
     * {@linkplain Proposal#isUrgent Urgent} proposals may exceed both limits by a tenth, so other proposals cannot
     * crowd them out.
     */
    private static final int RESERVE_PARTS = 10;

    private final int bytesMax;
    private final int answerBytesMax;
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private final LongAdder failed = new LongAdder();

    /**
     * Limits the group to its share of the bytes, so that a group without a leader cannot use them all. One request of
     * the largest size always fits.
     */
    PendingProposals(RaftSettings settings, MemoryBudget memory, int answerBytesMax) {
        // The memory budget is not divided among the groups, because the members' client ports already limit the sum
        // over all groups. The added bytes let a small write fit beside one of the largest size.
        long shareBytes =
                Math.min(BYTES_MAX / settings.groups(), memory.bytes(Share.REQUESTS) + settings.requestBytesMax());
        this.bytesMax = (int) Math.max(settings.requestBytesMax(), shareBytes);
        this.answerBytesMax = answerBytesMax;
    }

    /**
     * Returns a request's encoded size plus its estimated use of the heap. The result is capped at half the limit,
     * which leaves room for other requests, but is never less than the encoded size.
     */
    int weightOf(Request request, int requestBytes) {
        long weight = requestBytes + ProposalWeight.of(request, answerBytesMax);
        return (int) Math.max(requestBytes, Math.min(weight, bytesMax / 2));
    }

    int count() {
        return count.get();
    }

    /** The number of proposals that failed, including the refused ones. */
    long failed() {
        return failed.sum();
    }

    /** Counts a proposal until it {@linkplain #completed completes}; if a limit is reached, returns false instead. */
    boolean admit(int proposalBytes, boolean urgent) {
        boolean admitted = count.incrementAndGet() <= COUNT_MAX + (urgent ? COUNT_MAX / RESERVE_PARTS : 0);
        admitted &= bytes.addAndGet(proposalBytes) <= (long) bytesMax + (urgent ? bytesMax / RESERVE_PARTS : 0);
        if (!admitted) {
            completed(proposalBytes, true);
        }
        return admitted;
    }

    void completed(int proposalBytes, boolean hasFailed) {
        count.decrementAndGet();
        bytes.addAndGet(-proposalBytes);
        if (hasFailed) {
            failed.increment();
        }
    }

    /** The limits, for the text of a refusal. */
    String limits() {
        return COUNT_MAX + " requests, or " + bytesMax + " bytes of them";
    }
}
