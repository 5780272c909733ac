package io.mandate.raft;

import static io.mandate.raft.Invariants.check;

/**
 * Tracks this member's ReadIndex requests, and says when one must be sent to the leader or repeated. Reads get
 * increasing ticket numbers, so the response to one ticket also answers all earlier ones.
 */
final class Reads {
    private final long repeatNanos;
    private long requested;
    private long sent;
    private long answered;
    private long sentNanos;
    private boolean forgotten;

    /**
     * Creates the tracker of a member that has just started.
     *
     * @param origin the number before the first ticket: a random one, so that late answers from before a restart are
     *     not taken for new ones
     */
    Reads(long origin, long repeatNanos) {
        this.requested = origin;
        this.sent = origin;
        this.answered = origin;
        this.repeatNanos = repeatNanos;
    }

    /** The ticket of a read that begins now. Reads share one until it is sent. */
    long request() {
        if (requested == sent) {
            requested++;
        }
        return requested;
    }

    /** Whether there is a ticket that the leader does not know, or whose answer seems to be lost. */
    boolean isDue(long nowNanos) {
        return requested > sent || (sent > answered && (forgotten || nowNanos - sentNanos >= repeatNanos));
    }

    /** Records that the latest ticket is sent now, and returns it. */
    long send(long nowNanos) {
        check(requested > answered, "ticket %d is sent, but %d is answered", requested, answered);
        check(requested - sent <= 1, "ticket %d is sent after ticket %d", requested, sent);
        sent = requested;
        sentNanos = nowNanos;
        forgotten = false;
        return sent;
    }

    /** The leader has changed, and the new one knows no ticket. */
    void leaderChanged() {
        forgotten = true;
    }

    /** Records the response to a ticket. Returns true if the ticket was sent and had not been answered before. */
    boolean answer(long ticket) {
        if (ticket <= answered || ticket > sent) {
            return false;
        }
        answered = ticket;
        return true;
    }
}
