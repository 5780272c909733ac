package io.mandate.raft;

import static io.mandate.raft.Invariants.check;

/**
 * What a leader knows of another member's log, and what it has sent.
 *
 * <table>
 *   <caption>States</caption>
 *   <tr><th>state</th><th>sends</th><th>ends with</th></tr>
 *   <tr><td>PROBE</td><td>one message, and waits for the response</td><td>REPLICATE if accepted; SNAPSHOT if the log
 *   begins later</td></tr>
 *   <tr><td>REPLICATE</td><td>every entry at once, up to a limit in flight</td><td>PROBE if rejected</td></tr>
 *   <tr><td>SNAPSHOT</td><td>only heartbeats; the caller sends the snapshot</td><td>PROBE when the caller is done</td>
 *   </tr>
 * </table>
 */
final class Progress {
    enum State {
        PROBE,
        REPLICATE,
        SNAPSHOT
    }

    private State state = State.PROBE;

    /** The index up to which the member's log is durable and matches the leader's. */
    private long matchIndex;

    /**
     * The highest index that the member has acknowledged in this term, not counting responses while it was recovering.
     * It never decreases.
     */
    private long acknowledgedIndex;

    /** The next entry to send. */
    private long nextIndex;

    /** A probe was sent, and not answered yet. */
    private boolean probing;

    /** Whether the caller is reading the next entries for this member from disk. */
    private boolean reading;

    private long heardNanos;

    /**
     * When the member last responded. Unlike {@link #heardNanos}, it includes responses that do not count towards a
     * majority because the member is recovering.
     */
    private long answeredNanos;

    private long round;
    private long sentRound;
    private long toldCommittedIndex;
    private boolean wantsCommits;

    Progress(long nextIndex, long nowNanos) {
        this.nextIndex = nextIndex;
        this.heardNanos = nowNanos;
        this.answeredNanos = nowNanos;
        checkIndexes();
    }

    private void checkIndexes() {
        check(matchIndex < nextIndex, "a member has entry %d, but entry %d is sent next", matchIndex, nextIndex);
    }

    State state() {
        return state;
    }

    long matchIndex() {
        return matchIndex;
    }

    long acknowledgedIndex() {
        return acknowledgedIndex;
    }

    /** Returns the index up to which the member counts towards a majority. */
    long countedIndex() {
        return Math.min(matchIndex, acknowledgedIndex);
    }

    /** Records an acknowledgement up to an index from a member that is not recovering. */
    void acknowledged(long index) {
        acknowledgedIndex = Math.max(acknowledgedIndex, index);
    }

    long nextIndex() {
        return nextIndex;
    }

    long heardNanos() {
        return heardNanos;
    }

    long answeredNanos() {
        return answeredNanos;
    }

    /** The latest read round that the member has responded to. */
    long round() {
        return round;
    }

    /**
     * Whether the member must be sent a message now, to learn of a new read round or a new commit index. While later
     * entries are still uncommitted, only a member that has asked for it is told of each commit. The others learn of
     * several commits at once, at the latest when the whole log is committed.
     */
    boolean lacks(long currentRound, long committedIndex, boolean allCommitted) {
        return sentRound < currentRound || ((wantsCommits || allCommitted) && toldCommittedIndex < committedIndex);
    }

    /** Whether the next entries can be sent, as far as this member is concerned. */
    boolean isReady() {
        return state != State.SNAPSHOT && !probing && !reading;
    }

    /** Allows the probe to be sent again, because its response may have been lost. */
    void repeatProbe() {
        probing = false;
    }

    boolean awaitsCaller() {
        return reading || state == State.SNAPSHOT;
    }

    void startReading() {
        check(isReady(), "entry %d is read for a member that cannot be sent it", nextIndex);
        reading = true;
    }

    void stopReading() {
        reading = false;
    }

    void probe(long index) {
        state = State.PROBE;
        nextIndex = Math.max(index, matchIndex + 1);
        probing = false;
    }

    /**
     * Lowers the match index, because the member's log may differ after {@code index}. This goes below an acknowledged
     * entry if the member's disk has, or may have, lost it. The member must then get those entries again.
     */
    void hasAtMost(long index) {
        matchIndex = Math.min(matchIndex, index);
    }

    /**
     * Switches to probing at {@code index}, but only from the next heartbeat on, because the member may be unreachable
     * now.
     */
    void probeLater(long index) {
        check(state == State.SNAPSHOT, "a snapshot was sent to a member that is at entry %d and needs none", nextIndex);
        probe(index);
        probing = true;
    }

    void awaitSnapshot() {
        state = State.SNAPSHOT;
        probing = false;
    }

    void sent(Message.AppendRequest request) {
        checkIndexes();
        check(request.round() >= sentRound, "read round %d is sent after round %d", request.round(), sentRound);
        check(
                request.committedIndex() >= toldCommittedIndex,
                "the committed index %d is sent after %d",
                request.committedIndex(),
                toldCommittedIndex);
        if (!request.entries().isEmpty()) {
            check(isReady(), "entry %d is sent to a member that must answer first", nextIndex);
            check(
                    request.previous().index() == nextIndex - 1,
                    "entries after %d are sent, but %d is the next one",
                    request.previous().index(),
                    nextIndex);
        }
        sentRound = request.round();
        toldCommittedIndex = request.committedIndex();
        if (state == State.PROBE) {
            probing = true;
        } else if (state == State.REPLICATE) {
            nextIndex = Math.max(nextIndex, request.lastIndex() + 1);
        }
    }

    /** Records a response of any kind, which shows that the member is alive. */
    void answered(long nowNanos) {
        answeredNanos = nowNanos;
    }

    /** Records a response that counts towards a majority, and the read round that it confirms. */
    void heard(long answeredRound, long nowNanos) {
        answered(nowNanos);
        heardNanos = nowNanos;
        round = Math.max(round, answeredRound);
    }

    /** Records a successful response, and returns whether it has advanced the match index. */
    boolean accepted(Message.AppendResponse response) {
        wantsCommits = response.wantsCommits();
        boolean answersProbe = response.requestedIndex() == nextIndex - 1 || response.matchIndex() >= nextIndex - 1;
        if (state == State.PROBE && answersProbe) {
            state = State.REPLICATE;
            probing = false;
        }
        if (response.matchIndex() <= matchIndex) {
            return false;
        }
        matchIndex = response.matchIndex();
        nextIndex = Math.max(nextIndex, matchIndex + 1);
        return true;
    }

    /** Whether a rejection is about what was sent last, and not an old one. */
    boolean isCurrent(Message.AppendRejection rejection) {
        return state == State.PROBE
                ? rejection.requestedIndex() == nextIndex - 1
                : state == State.REPLICATE && rejection.requestedIndex() > matchIndex;
    }
}
