package io.mandate.raft;

import static io.mandate.raft.Invariants.check;

import io.mandate.raft.Message.ReadRequest;
import io.mandate.raft.Message.RecoveryRequest;
import io.mandate.raft.Message.RollbackCheck;
import io.mandate.raft.Message.VoteRequest;
import io.mandate.raft.Message.VoteRequest.Purpose;
import io.mandate.raft.Ready.LogRead;
import io.mandate.raft.Ready.ReadsReady;
import io.mandate.raft.Ready.SnapshotRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * One member's part in a Raft group. The caller passes in what happens (messages, proposals, time), and then does what
 * {@link #ready} says; it does so in iterations, and everything that happened in an iteration travels, and is written,
 * together. Confined to one thread at a time.
 *
 * <table>
 *   <caption>Transitions</caption>
 *   <tr><th>role</th><th>event</th><th>next</th></tr>
 *   <tr><td>Follower</td><td>no word of a leader for the election timeout, and it is a voter</td><td>Candidate, for a
 *   pre-vote</td></tr>
 *   <tr><td>Candidate, for a pre-vote</td><td>a majority would vote for it</td><td>Candidate, in the next term</td>
 *   </tr>
 *   <tr><td>Candidate</td><td>a majority has voted for it, or each voter has or abstains</td><td>Leader</td></tr>
 *   <tr><td>Candidate</td><td>a majority has refused</td><td>Follower</td></tr>
 *   <tr><td>Candidate</td><td>no decision within the election timeout</td><td>Candidate, for a pre-vote; late
 *   votes still count</td></tr>
 *   <tr><td>Follower</td><td>the leader wants to hand over to it</td><td>Candidate, in the next term</td></tr>
 *   <tr><td>Leader</td><td>no majority heard within the election timeout, or it was removed</td><td>Follower</td></tr>
 *   <tr><td>Leader</td><td>it resigns</td><td>Follower</td></tr>
 *   <tr><td>any</td><td>a message of a later term, or of this term's leader</td><td>Follower</td></tr>
 *   <tr><td>any</td><td>a proof that its disk has been rolled back</td><td>Follower, which is recovering</td></tr>
 * </table>
 *
 * A bug that would break Raft's guarantees, here or in another member, ends with an {@link AssertionError}; the caller
 * must then stop the node.
 */
public final class RaftCore {
    private final RaftOptions options;
    private final long self;
    private final RandomGenerator random;
    private final RaftLog log;
    private final Outbox outbox;
    private final Reads reads;
    private final Promises promises;
    private final Receiver receiver;
    private final ElectionTiming timing;
    private final FirstWords firstWords;
    private long nowNanos;
    private HardState hardState;
    private Role role;
    private boolean wantsCommits;
    private boolean refrains;
    private Set<Long> givenUp = Set.of();

    /** The nonce in this process's {@link RecoveryRequest}s while it is recovering. */
    private long recoveryNonce;

    /**
     * Creates a member from what is on its disk.
     *
     * @param self the member's id
     * @param hardState the last one persisted, or {@link HardState#FIRST}
     * @param snapshot where the log begins. A member of a new group begins with the group's first configuration, one
     *     that joins a group with {@link Configuration#EMPTY}
     * @param entries those in the log, which are read once
     * @param nowNanos the caller's monotonic clock
     */
    public RaftCore(
            RaftOptions options,
            long self,
            HardState hardState,
            Snapshot snapshot,
            Iterable<Entry> entries,
            RandomGenerator random,
            long nowNanos) {
        this.options = options;
        this.self = self;
        this.random = random;
        this.nowNanos = nowNanos;
        this.timing = new ElectionTiming(options, random, nowNanos);
        this.firstWords = new FirstWords(options.electionTimeoutNanos(), nowNanos);
        this.log = new RaftLog(snapshot, entries, options.memoryBytesMax());
        this.outbox = new Outbox(log);
        this.hardState = hardState;
        settlePossibleLoss();
        this.reads = new Reads(random.nextLong(Long.MAX_VALUE / 2), options.heartbeatNanos());
        this.promises = new Promises(this, log, self);
        this.receiver = new Receiver(this, log, promises, self, options.electionTimeoutNanos());
        if (hardState.vote() != HardState.NOBODY) {
            promises.note(hardState.vote(), hardState.term(), Position.ZERO);
        }
        this.recoveryNonce = hardState.isRecovering() ? random.nextLong() : 0;
        this.role = new Follower(HardState.NOBODY, timing.nextWaitNanos(nowNanos), nowNanos);
        standSoon(HardState.NOBODY);
    }

    long nowNanos() {
        return nowNanos;
    }

    // Input: time, messages, proposals and completed I/O.

    /** Sets the current time, from the caller's monotonic clock. The calls that follow take place at this time. */
    public void advanceTo(long now) {
        nowNanos = now;
    }

    /** When {@link #ready} must be called again, if nothing else happens before. */
    public long dueNanos() {
        return waitsForDisk() ? nowNanos + options.electionTimeoutNanos() : role.dueNanos();
    }

    /**
     * Whether this member does not lead and is still writing its term or vote. No election times out meanwhile, because
     * no other member can have heard of them yet.
     */
    private boolean waitsForDisk() {
        return !(role instanceof Leader) && !outbox.isHardStateDurable();
    }

    /**
     * Whether this member has voted, for another member or for itself, and cannot send the vote yet because it is not
     * durable.
     */
    boolean isWritingVote() {
        return hardState.vote() != HardState.NOBODY && waitsForDisk();
    }

    /** A message of another member has arrived. */
    public void receive(Message message) {
        if (message.to() != self) {
            throw new IllegalArgumentException("member " + self + " got a message to " + message.to());
        }
        receiver.receive(message);
        if (!(message instanceof RollbackCheck)
                && firstWords.heard(message.from())
                && role instanceof Candidate candidate) {
            count(candidate.poll());
        }
    }

    /**
     * An entry that all members have acknowledged, or {@link Position#ZERO}. The caller may store it with its writes,
     * and {@linkplain #recallAcknowledgedByAll give it back} after a restart, so that an older disk is noticed even
     * then.
     */
    public Position acknowledgedByAll() {
        return promises.ofAll();
    }

    public void recallAcknowledgedByAll(Position stored) {
        promises.noteOfAll(stored);
        recallKeptIndex(log.has(stored) ? stored.index() : 0);
    }

    /**
     * Returns the index of the last durable entry that is known to be committed. The caller may store it, and pass it
     * to {@link #recallKeptIndex} after a restart, so that a leader that lacks those entries still cannot overwrite
     * them.
     */
    public long keptIndex() {
        return Math.min(log.lastCommitted().index(), log.durableIndex());
    }

    public void recallKeptIndex(long stored) {
        log.recallCommitted(stored);
    }

    /** Whether a rollback check proves that this member's disk has been rolled back. */
    public boolean isRefutedBy(RollbackCheck rollbackCheck) {
        return rollbackCheck.member() == self && Promises.isBroken(rollbackCheck, hardState, log.last());
    }

    /**
     * Begins recovery because this member's disk has been rolled back, which another group on the same disk may have
     * detected. The member counts towards no majority until a leader has ended its recovery, or all voters have elected
     * it.
     */
    public void beginRecovery() {
        if (!hardState.isRecovering()) {
            recoveryNonce = random.nextLong();
            setPossiblyLost(HardState.UNBOUNDED);
            follow(hardState.term(), HardState.NOBODY);
        }
    }

    /**
     * Proposes a command on the leader. An accepted command may still be lost; it is known to be committed only when
     * {@link #committed} returns it.
     */
    public Admission propose(Command command) {
        return role instanceof Leader leader ? leader.propose(command) : Admission.NOT_LEADER;
    }

    /** Proposes new members on the leader: one voter more or less, and any change of learners. */
    public Admission changeMembers(Configuration next) {
        if (next.voters().isEmpty()) {
            throw new IllegalArgumentException("a group needs a voter, and this has none: " + next);
        }
        return role instanceof Leader leader ? leader.change(next) : Admission.NOT_LEADER;
    }

    /**
     * Transfers leadership to another voter as soon as that voter has the whole log. Until then proposals are refused,
     * for an election timeout at most. Returns false if this member does not lead, or {@code member} is not another
     * voter.
     */
    public boolean transferLeadership(long member) {
        return role instanceof Leader leader && leader.transfer(member);
    }

    /**
     * Stops leading at once, and asks the voter among {@code successors} with the most of the log to campaign; in a
     * tie, the first in the list. Has no effect on a member that does not lead.
     */
    public void resign(List<Long> successors) {
        if (role instanceof Leader leader) {
            leader.askSuccessor(successors);
            follow(hardState.term(), HardState.NOBODY);
        }
    }

    /** Sets whether this member refrains from campaigning, even if its leader asks it to. It still votes. */
    public void refrainFromCampaigns(boolean refrain) {
        refrains = refrain;
    }

    /**
     * Whether this member leads, and a follower waits for entries or a snapshot that the caller must read from disk.
     */
    public boolean awaitsCaller() {
        return role instanceof Leader leader && leader.awaitsCaller();
    }

    /**
     * Begins a linearizable read, and returns its ticket. The read may be served when {@link Ready#reads} has this
     * ticket or a later one. Without a leader it waits indefinitely.
     */
    public long requestRead() {
        return reads.request();
    }

    /**
     * Tells a follower that another member has applied an entry. If the follower's log has that entry too, it commits
     * everything up to it (§3.5).
     */
    public void learnCommitted(Position applied) {
        if (role instanceof Follower && log.has(applied)) {
            log.commit(applied.index());
        }
    }

    /**
     * Sets whether this member asks the leader to report each commit at once, even while later entries are still
     * uncommitted.
     */
    public void wantCommits(boolean atOnce) {
        wantsCommits = atOnce;
    }

    /**
     * Reports a new connection to a member. If no leader is known and no election is under way, this member campaigns
     * soon.
     */
    public void connected(long member) {
        firstWords.connected(member);
        if (role instanceof Candidate candidate) {
            candidate.pollOf(false).ifPresent(election -> election.reconnected(member));
        }
        if (role instanceof Leader leader) {
            leader.connected(member);
        } else if (role instanceof Candidate candidate && !candidate.poll().isPreVote()) {
            if (log.configuration().isVoter(member)) {
                askForVote(member, candidate.poll().purpose());
            }
        } else if (role.leader() == HardState.NOBODY && timing.mayHasten(nowNanos)) {
            standSoon(HardState.NOBODY);
        }
    }

    /**
     * Reports that a member's process is dead. If it was the leader, the other voters campaign one after the other,
     * without waiting for the election timeout.
     */
    public void died(long member) {
        if (role.leader() == member) {
            standSoon(member);
        }
        firstWords.died(member);
    }

    /**
     * The operator has given up the disks of these members, with any entry that only they have. Elections and
     * recoveries that need every voter do not wait for them. The caller must call this before it delivers the first
     * message, and must deliver no message from these members.
     */
    public void giveUp(Set<Long> members) {
        givenUp = Set.copyOf(members);
    }

    private void standSoon(long dead) {
        timing.hasten(nowNanos);
        List<Long> candidates = log.configuration().voters().stream()
                .filter(voter -> voter != dead)
                .toList();
        if (candidates.contains(self)) {
            role = new Follower(HardState.NOBODY, timing.staggeredNanos(candidates, self), nowNanos);
        }
    }

    /** Reports that everything in the {@link Ready} with this number, and in all earlier ones, is durable. */
    public void persisted(long persisted) {
        boolean waited = waitsForDisk();
        outbox.persisted(persisted);
        if (waited && !waitsForDisk()) {
            role.postpone(timing.extensionNanos(nowNanos));
        }
        settlePossibleLoss();
        if (role instanceof Leader leader) {
            leader.commit();
        }
    }

    private void settlePossibleLoss() {
        if (hardState.isPossiblyTruncated() && hardState.isSettledBy(log.positionIfKept(log.durableIndex()))) {
            setPossiblyLost(Position.ZERO);
        }
    }

    /**
     * Delivers the entries that the caller has read from its log for a request. The list is empty if the log does not
     * have them any more.
     */
    public void read(LogRead request, List<Entry> entries) {
        if (role instanceof Leader leader && isOfThisTerm(request)) {
            leader.sendRead(request.member(), entries);
        }
    }

    /**
     * Whether a read was requested in the present term. Entries that were read for an earlier term may have been
     * replaced by another leader since.
     */
    private boolean isOfThisTerm(LogRead request) {
        return request.term() == hardState.term();
    }

    /** The caller has sent the snapshot that a member needs, or has failed to. */
    public void snapshotSent(long member) {
        if (role instanceof Leader leader) {
            leader.snapshotSent(member);
        }
    }

    /** Drops the entries up to {@code index}, which a durable snapshot contains. */
    public void compact(long index) {
        log.compact(index);
    }

    // Output: the work for the caller.

    /**
     * Returns the next work for the caller, or empty if there is none. The caller does it, and asks again until the
     * result is empty.
     */
    public Optional<Ready> ready() {
        if (nowNanos - dueNanos() >= 0) {
            timeOut();
        }
        sendDue();
        return outbox.take();
    }

    /**
     * Handles the expiry of the role's timer: sends heartbeats, or campaigns. It runs after the iteration's messages,
     * so that a member that was paused first hears from the others.
     */
    private void timeOut() {
        if (role instanceof Leader leader) {
            leader.beat();
            if (!leader.hearsMajority()) {
                follow(hardState.term(), HardState.NOBODY);
            }
        } else if (log.mayStand(self) && mayCampaign()) {
            stand(Purpose.PRE_VOTE);
        } else {
            follow(hardState.term(), HardState.NOBODY);
        }
    }

    boolean mayCampaign() {
        return !refrains;
    }

    private void sendDue() {
        if (role instanceof Leader leader) {
            if (reads.isDue(nowNanos)) {
                leader.addReads(self, reads.send(nowNanos));
            }
            leader.sendDue();
            if (leader.isRemoved()) {
                leader.askSuccessor(log.configuration().voters());
                follow(hardState.term(), HardState.NOBODY);
            }
        } else if (role.leader() != HardState.NOBODY && reads.isDue(nowNanos)) {
            send(new ReadRequest(self, role.leader(), hardState.term(), reads.send(nowNanos)));
        }
    }

    /**
     * The entries from {@code firstIndex} on that are committed and {@linkplain #durableIndex durable here}; none if
     * they are not in memory but in the caller's log only.
     */
    public List<Entry> committed(long firstIndex) {
        return log.committed(firstIndex);
    }

    /** Returns the index up to which this member's log is durable. */
    public long durableIndex() {
        return log.durableIndex();
    }

    /** Returns the latest configuration in the log, which may not be committed yet. */
    public Configuration configuration() {
        return log.configuration();
    }

    public boolean isConfigurationCommitted() {
        return log.isConfigurationCommitted();
    }

    /** The members as of an entry that is still in the log, or is the last one in the snapshot before it. */
    public Configuration configurationAt(long index) {
        return log.configurationAt(index);
    }

    /** The latest Raft term that this member has seen. */
    public long term() {
        return hardState.term();
    }

    /** The latest term, vote and possible loss, durable or not. */
    public HardState hardState() {
        return hardState;
    }

    /** The known leader, or {@link HardState#NOBODY}. */
    public long leader() {
        return role.leader();
    }

    /** The last entry in the log, written or not. */
    public Position last() {
        return log.last();
    }

    /** Returns this member's state, for display and for the caller's decisions. */
    public Status status() {
        Map<Long, Long> matchIndexes = new TreeMap<>();
        if (role instanceof Leader leader) {
            leader.others().forEach((member, progress) -> matchIndexes.put(member, progress.countedIndex()));
            matchIndexes.put(self, log.durableIndex());
        }
        return new Status(
                hardState.term(), role.leader(), log.last(), log.committedIndex(), log.configuration(), matchIndexes);
    }

    /**
     * A member's state.
     *
     * @param leader the known leader, or {@link HardState#NOBODY}
     * @param matchIndexes on the leader, how much of its log each member has on disk; empty on others
     */
    public record Status(
            long term,
            long leader,
            Position last,
            long committedIndex,
            Configuration configuration,
            Map<Long, Long> matchIndexes) {}

    // What the roles and the receiver use.

    Role role() {
        return role;
    }

    boolean wantsCommits() {
        return wantsCommits;
    }

    boolean isGivenUp(long member) {
        return givenUp.contains(member);
    }

    long recoveryNonce() {
        return recoveryNonce;
    }

    /** Sends a message once everything that this member has accepted so far, including entries, is durable. */
    void sendWhenDurable(Message message) {
        outbox.sendWhenDurable(message);
    }

    /** A snapshot replaces the whole log. */
    void restore(Snapshot snapshot) {
        log.restore(snapshot);
        outbox.restore(snapshot);
    }

    /** Sends a message as soon as this member's term and vote are durable: at once, unless they have just changed. */
    void send(Message message) {
        check(
                message.term() == hardState.term(),
                "a message of term %d is sent in term %d",
                message.term(),
                hardState.term());
        outbox.send(message);
    }

    void answerReads(long ticket, long index, long leaderTerm) {
        check(
                leaderTerm == 0 || leaderTerm == hardState.term(),
                "leadership in term %d is proven in term %d",
                leaderTerm,
                hardState.term());
        if (reads.answer(ticket)) {
            outbox.answer(new ReadsReady(ticket, index, leaderTerm));
        }
    }

    void needSnapshot(long member) {
        outbox.need(new SnapshotRequest(member, hardState.term()));
    }

    void needEntries(LogRead read) {
        outbox.need(read);
    }

    // Transitions.

    void setHardState(HardState next) {
        check(next.term() >= hardState.term(), "the term falls from %d to %d", hardState.term(), next.term());
        check(
                next.term() > hardState.term() || hardState.vote() == HardState.NOBODY,
                "the vote in term %d is given a second time",
                hardState.term());
        if (next.term() > hardState.term()) {
            timing.termBegan(nowNanos);
            outbox.termEnded();
        }
        store(next);
    }

    void setPossiblyLost(Position possiblyLost) {
        store(hardState.withPossiblyLost(possiblyLost));
    }

    private void store(HardState next) {
        if (outbox.isHardStateDurable()) {
            timing.writeBegan(nowNanos);
        }
        hardState = next;
        outbox.store(hardState);
    }

    Follower follow(long term, long leader) {
        check(term >= hardState.term(), "term %d is followed in term %d", term, hardState.term());
        if (role instanceof Leader deposed) {
            deposed.sharePromises();
        }
        if (term > hardState.term()) {
            setHardState(hardState.with(term, HardState.NOBODY));
        }
        if (leader != HardState.NOBODY) {
            timing.leaderFound(nowNanos);
            firstWords.end();
            reads.leaderChanged();
        }
        Follower follower = new Follower(leader, timing.nextWaitNanos(nowNanos), nowNanos);
        role = follower;
        return follower;
    }

    void stand(Purpose purpose) {
        check(!(role instanceof Leader), "the leader of term %d campaigns", hardState.term());
        check(log.mayStand(self), "a member that is no voter campaigns in term %d", hardState.term());
        if (purpose != Purpose.PRE_VOTE) {
            setHardState(hardState.with(hardState.term() + 1, self));
        }
        Poll poll = new Poll(purpose, hardState.isRecovering(), givenUp);
        role = new Candidate(poll, role, nowNanos + timing.nextWaitNanos(nowNanos));
        for (long voter : log.configuration().voters()) {
            if (voter != self) {
                askForVote(voter, purpose);
            }
        }
        if (hardState.vouchesFor(log.last())) {
            poll.voted(self, true);
        } else {
            poll.abstained(self);
        }
        count(poll);
    }

    private void askForVote(long voter, Purpose purpose) {
        promises.tell(voter);
        send(new VoteRequest(self, voter, hardState.term(), log.last(), purpose));
    }

    void count(Poll poll) {
        Configuration members = log.configuration();
        if (poll.isWon(members)) {
            if (!poll.isPreVote()) {
                lead();
            } else if (!firstWords.areAwaited(members, nowNanos)) {
                stand(Purpose.ELECTION);
            }
        } else if (poll.isLost(members)) {
            follow(hardState.term(), HardState.NOBODY);
        } else {
            poll.learnersToAsk(members).forEach(learner -> askForVote(learner, poll.purpose()));
        }
    }

    private void lead() {
        check(hardState.vote() == self, "a member wins term %d without its own vote", hardState.term());
        if (hardState.isRecovering()) {
            // Every voter has agreed, so none has a longer log, or counts a vote that this member has forgotten.
            setPossiblyLost(Position.ZERO);
        }
        firstWords.end();
        role = new Leader(this, options, log, promises, self, hardState.term());
        reads.leaderChanged();
    }
}
