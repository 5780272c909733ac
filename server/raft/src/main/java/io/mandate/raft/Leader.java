package io.mandate.raft;

import static io.mandate.raft.Invariants.check;

import io.mandate.raft.Message.AppendRejection;
import io.mandate.raft.Message.AppendRequest;
import io.mandate.raft.Message.AppendResponse;
import io.mandate.raft.Message.RecoveryRequest;
import io.mandate.raft.Message.RecoveryResponse;
import io.mandate.raft.Message.TimeoutNow;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * A member that leads: it replicates its log to the others, and learns from them what is committed and whether it still
 * leads. Messages are built once in each iteration, when the caller asks for them, so all entries that were proposed
 * since the last time are sent together.
 *
 * <p>ReadIndex rounds are counted anew in each term. So the refusal of an earlier term's append carries no round, and a
 * leader ignores a round that it has not begun.
 */
final class Leader implements Role {
    private final RaftCore core;
    private final RaftOptions options;
    private final RaftLog log;
    private final long self;
    private final long term;

    /** The index of this term's first entry. */
    private final long firstIndex;

    private final Map<Long, Progress> others = new TreeMap<>();
    private final ReadRounds rounds = new ReadRounds();
    private final Promises promises;
    private final Recoveries recoveries;
    private long heartbeatNanos;
    private boolean heartbeat;
    private long transferee = HardState.NOBODY;
    private long transferUntilNanos;
    private boolean candidacyRequested;

    Leader(RaftCore core, RaftOptions options, RaftLog log, Promises promises, long self, long term) {
        this.core = core;
        this.options = options;
        this.log = log;
        this.self = self;
        this.term = term;
        check(log.lastTerm() < term, "term %d begins after an entry of term %d", term, log.lastTerm());
        log.append(term, TermStart.INSTANCE);
        this.firstIndex = log.lastIndex();
        this.promises = promises;
        this.recoveries = new Recoveries(log, rounds, others, this::isAwaited, firstIndex);
        this.heartbeatNanos = core.nowNanos();
        updateMembers();
    }

    @Override
    public long leader() {
        return self;
    }

    @Override
    public long dueNanos() {
        return heartbeatNanos;
    }

    Map<Long, Progress> others() {
        return others;
    }

    /** Follows the latest configuration in the log, whether it is committed or not (§4.1). */
    private void updateMembers() {
        List<Long> members = log.configuration().members();
        others.keySet().retainAll(members);
        for (long member : members) {
            if (member != self) {
                others.computeIfAbsent(member, added -> new Progress(log.lastIndex(), core.nowNanos()));
            }
        }
    }

    Admission propose(Command command) {
        if (transferee != HardState.NOBODY) {
            return Admission.HANDING_OVER;
        }
        if (log.uncommittedBytes() >= options.uncommittedBytesMax()) {
            return Admission.FULL;
        }
        log.append(term, command);
        return Admission.ACCEPTED;
    }

    Admission change(Configuration next) {
        if (transferee != HardState.NOBODY) {
            return Admission.HANDING_OVER;
        }
        if (!mayChangeMembers()) {
            return Admission.TOO_EARLY;
        }
        if (!log.isConfigurationCommitted()) {
            return Admission.CHANGE_UNDER_WAY;
        }
        if (!log.configuration().overlaps(next)) {
            return Admission.TOO_MANY_CHANGES;
        }
        log.append(term, next);
        updateMembers();
        return Admission.ACCEPTED;
    }

    /**
     * A leader may change members only once an entry of its own term is committed. Before that, other members may have
     * an earlier leader's change that this log lacks (Ongaro's correction of §4.1).
     */
    private boolean mayChangeMembers() {
        return knowsCommitted();
    }

    /**
     * Begins a transfer of leadership, which is abandoned after an election timeout (§3.10). Returns false if the
     * member is not another voter.
     */
    boolean transfer(long member) {
        if (member == self || !log.configuration().isVoter(member)) {
            return false;
        }
        transferee = member;
        transferUntilNanos = core.nowNanos() + options.electionTimeoutNanos();
        candidacyRequested = false;
        return true;
    }

    void addReads(long member, long ticket) {
        rounds.add(member, ticket);
    }

    /** Sends heartbeats with the next messages. */
    void beat() {
        long nowNanos = core.nowNanos();
        // Aligns heartbeats to multiples of the interval, so that those of all groups are sent together.
        heartbeatNanos = nowNanos + options.heartbeatNanos() - Math.floorMod(nowNanos, options.heartbeatNanos());
        heartbeat = true;
        candidacyRequested = false;
        if (nowNanos - transferUntilNanos >= 0) {
            transferee = HardState.NOBODY;
        }
        others.values().forEach(Progress::repeatProbe);
        sharePromises();
    }

    /** Tells the voters what each member has acknowledged, so that the next leader knows it too. */
    void sharePromises() {
        notePromises();
        promises.share();
    }

    private void notePromises() {
        notePromise(self, log.durableIndex());
        others.forEach((member, progress) -> notePromise(member, progress.acknowledgedIndex()));
    }

    private void notePromise(long member, long acknowledgedIndex) {
        if (acknowledgedIndex > 0) {
            promises.note(member, term, log.positionIfKept(promisedIndex(acknowledgedIndex)));
        }
    }

    /**
     * Returns the part of an acknowledged index that rollback checks may rely on, which is the committed part. A later
     * leader may legitimately replace the rest.
     */
    private long promisedIndex(long acknowledgedIndex) {
        return Math.min(acknowledgedIndex, log.committedIndex());
    }

    /**
     * Whether this member may go on leading: a majority has answered within an election timeout (§6.2), or
     * {@link #canEndRecoveries} holds.
     */
    boolean hearsMajority() {
        return log.configuration().hasMajority(member -> member == self || isRecent(member, Progress::heardNanos))
                || canEndRecoveries();
    }

    /**
     * Whether every voter that was not given up has answered recently, and these are a majority, counting members that
     * are recovering. The leader then stays in office, because those members count again as soon as they have caught
     * up, however long that takes. If a voter is silent, the recoveries cannot end, and staying would only keep the
     * others from electing a leader that works.
     */
    private boolean canEndRecoveries() {
        return log.configuration().hasMajority(member -> member == self || answers(member))
                && log.candidates().filter(this::isAwaited).allMatch(this::answers);
    }

    private boolean isAwaited(long member) {
        return member != self && !core.isGivenUp(member);
    }

    private boolean answers(long member) {
        return isRecent(member, Progress::answeredNanos);
    }

    private boolean isRecent(long member, ToLongFunction<Progress> moment) {
        Progress progress = others.get(member);
        return progress != null && core.nowNanos() - moment.applyAsLong(progress) <= options.electionTimeoutNanos();
    }

    void onAppendResponse(AppendResponse response) {
        Progress progress = others.get(response.from());
        if (progress == null) {
            return; // was removed
        }
        long countedIndex = progress.countedIndex();
        replicated(progress, response);
        progress.heard(response.round(), core.nowNanos());
        progress.acknowledged(response.matchIndex());
        if (progress.countedIndex() > countedIndex) {
            commit();
        }
        endRound();
    }

    void onRecoveryRequest(RecoveryRequest request) {
        Progress progress = others.get(request.from());
        if (progress == null) {
            return;
        }
        replicated(progress, request.response());
        progress.answered(core.nowNanos());
        if (recoveries.request(request)) {
            core.send(new RecoveryResponse(self, request.from(), term, request.nonce(), log.last()));
        }
    }

    private void replicated(Progress progress, AppendResponse response) {
        check(
                response.matchIndex() <= log.lastIndex(),
                "a member acknowledges entry %d, but the leader's log ends at %d",
                response.matchIndex(),
                log.lastIndex());
        check(
                response.round() <= rounds.round(),
                "a member answers read round %d, but the latest is %d",
                response.round(),
                rounds.round());
        if (progress.accepted(response)
                && progress.state() != Progress.State.REPLICATE
                && progress.matchIndex() >= log.start().index()) {
            progress.probe(progress.matchIndex() + 1);
        }
    }

    void onAppendRejection(AppendRejection rejection) {
        Progress progress = others.get(rejection.from());
        if (progress == null) {
            return;
        }
        progress.heard(rounds.confirmedBy(rejection), core.nowNanos());
        if (progress.isCurrent(rejection)) {
            long nextIndex = nextAfter(rejection.lastPossible());
            progress.hasAtMost(nextIndex - 1);
            progress.probe(nextIndex);
        }
        endRound();
    }

    /**
     * Returns the next index to send to a member whose log matches this one at most up to {@code possible}. If only a
     * snapshot can help the member, the result is an index that has been compacted away.
     */
    private long nextAfter(Position possible) {
        if (possible.index() < log.start().index()) {
            return possible.index() + 1;
        }
        Position last = log.lastWithin(possible);
        return last.term() > possible.term() ? log.start().index() : last.index() + 1;
    }

    /**
     * Commits what a majority has on disk, if that includes an entry of this term. Entries of earlier terms are
     * committed by one that follows them, and never by counting (§3.6.2).
     */
    void commit() {
        long reached = log.configuration().reachedByMajority(this::durableIndex);
        if (isOfThisTerm(reached)) {
            log.commit(reached);
        }
    }

    private boolean isOfThisTerm(long index) {
        return index >= firstIndex;
    }

    /**
     * Whether this leader knows everything that is committed, which it does once an entry of its own term is committed
     * (§6.4).
     */
    private boolean knowsCommitted() {
        return log.committedIndex() >= firstIndex;
    }

    /**
     * Returns the index up to which a member counts towards a commit. The leader counts itself only for entries that
     * are on its own disk (§10.2.1).
     */
    private long durableIndex(long member) {
        if (member == self) {
            return log.durableIndex();
        }
        Progress progress = others.get(member);
        long index = progress == null ? 0 : progress.countedIndex();
        // A new voter counts only when it knows that it is one. Until then it answers candidates as a learner.
        return log.isConfigurationCommitted() || log.configurationAt(index).isVoter(member) ? index : 0;
    }

    private void endRound() {
        check(
                rounds.readIndex() <= log.committedIndex(),
                "reads must see entry %d, but only %d is committed",
                rounds.readIndex(),
                log.committedIndex());
        rounds.end(log.configuration().reachedByMajority(this::round), (member, ticket) -> {
            if (member == self) {
                core.answerReads(ticket, rounds.readIndex(), term);
            } else {
                core.send(new Message.ReadResponse(self, member, term, ticket, rounds.readIndex()));
            }
        });
    }

    private long round(long member) {
        if (member == self) {
            return rounds.round();
        }
        Progress progress = others.get(member);
        return progress == null ? 0 : progress.round();
    }

    /** Sends what each member lacks. */
    void sendDue() {
        check(
                log.lastTerm() == term,
                "the log of the leader of term %d ends with an entry of term %d",
                term,
                log.lastTerm());
        if (knowsCommitted()) {
            rounds.begin(log.committedIndex());
            endRound();
        }
        others.forEach(this::sendDue);
        heartbeat = false;
    }

    private void sendDue(long member, Progress progress) {
        check(
                progress.nextIndex() <= log.lastIndex() + 1,
                "entry %d is sent next, but the log ends at %d",
                progress.nextIndex(),
                log.lastIndex());
        boolean sent = sendEntries(member, progress);
        boolean allCommitted = log.committedIndex() == log.lastIndex();
        if (!sent && (heartbeat || progress.lacks(rounds.round(), log.committedIndex(), allCommitted))) {
            send(member, progress, heartbeatPosition(progress), List.of());
        }
        if (member == transferee && !candidacyRequested && hasWholeLog(progress)) {
            check(log.configuration().isVoter(member), "term %d is handed over to a member that is no voter", term);
            candidacyRequested = true;
            core.send(new TimeoutNow(self, member, term));
        }
    }

    private boolean hasWholeLog(Progress progress) {
        return progress.countedIndex() == log.lastIndex();
    }

    private boolean sendEntries(long member, Progress progress) {
        boolean sent = false;
        while (progress.isReady() && hasRoom(progress)) {
            if (progress.nextIndex() <= log.start().index()) {
                progress.awaitSnapshot();
                core.needSnapshot(member);
            } else if (!log.isInMemory(progress.nextIndex())) {
                progress.startReading();
                core.needEntries(new Ready.LogRead(member, term, progress.nextIndex(), options.messageBytesMax()));
            } else {
                List<Entry> entries = log.entries(progress.nextIndex(), options.messageBytesMax());
                send(member, progress, log.position(progress.nextIndex() - 1), entries);
                sent = true;
            }
        }
        return sent;
    }

    /**
     * Whether another append may be sent to a member: there are unsent entries, and the limit of bytes in flight is not
     * reached. A probe may always be sent, even without entries.
     */
    private boolean hasRoom(Progress progress) {
        if (progress.state() == Progress.State.PROBE) {
            return true;
        }
        return progress.nextIndex() <= log.lastIndex()
                && log.bytes(progress.matchIndex() + 1, progress.nextIndex()) < options.inFlightBytesMax();
    }

    /**
     * Returns the previous position for a heartbeat. It is the last entry that was sent, so that a member that has
     * missed an entry rejects the heartbeat. If a snapshot is needed, it is {@link Position#ZERO}, which matches every
     * log.
     */
    private Position heartbeatPosition(Progress progress) {
        long index = progress.nextIndex() - 1;
        return progress.state() == Progress.State.SNAPSHOT
                        || index < log.start().index()
                ? Position.ZERO
                : log.position(index);
    }

    private void send(long member, Progress progress, Position previous, List<Entry> entries) {
        if (progress.state() != Progress.State.REPLICATE && (heartbeat || progress.isReady())) {
            // Sends the rollback checks first, because the entries that follow would fill the gap and hide a rollback.
            notePromises();
            promises.tell(member);
        }
        AppendRequest request =
                new AppendRequest(self, member, term, previous, entries, log.committedIndex(), rounds.round());
        progress.sent(request);
        core.send(request);
    }

    /**
     * Sends a lagging member the entries that the caller has read from its log. The list is empty if they have been
     * compacted meanwhile.
     */
    void sendRead(long member, List<Entry> entries) {
        Progress progress = others.get(member);
        if (progress == null) {
            return;
        }
        progress.stopReading();
        if (!entries.isEmpty()
                && progress.isReady()
                && entries.getFirst().index() == progress.nextIndex()
                && progress.nextIndex() > log.start().index()) {
            send(member, progress, log.position(progress.nextIndex() - 1), entries);
        }
    }

    /** The caller has sent a snapshot, or has failed to. The member's answer to a probe says what it has now. */
    void snapshotSent(long member) {
        Progress progress = others.get(member);
        if (progress != null && progress.state() == Progress.State.SNAPSHOT) {
            progress.probeLater(log.lastIndex() + 1);
        }
    }

    /** The connection to a member is new: what was sent on the last one may be lost. */
    void connected(long member) {
        Progress progress = others.get(member);
        if (progress != null && progress.state() != Progress.State.SNAPSHOT) {
            recount(progress);
            progress.probe(progress.nextIndex());
        }
    }

    /**
     * Stops counting a member's uncommitted entries until it acknowledges them again. It may have restarted on a
     * rolled-back disk, which rollback checks would not reveal for these entries, because they name only committed
     * ones.
     */
    private void recount(Progress progress) {
        progress.hasAtMost(log.committedIndex());
    }

    /**
     * Asks the voter among {@code members} with the most of the log to campaign at once, so that nobody waits for an
     * election timeout. In a tie, the first in the list is asked.
     */
    void askSuccessor(List<Long> members) {
        members.stream()
                .filter(member -> member != self && log.configuration().isVoter(member))
                .max(Comparator.comparingLong(this::durableIndex))
                .ifPresent(successor -> core.send(new TimeoutNow(self, successor, term)));
    }

    /** Whether a responsive member waits for entries or a snapshot that the caller must read from disk. */
    boolean awaitsCaller() {
        return others.entrySet().stream().anyMatch(other -> other.getValue().awaitsCaller() && answers(other.getKey()));
    }

    /** Whether this leader must step down, because its removal from the voters is committed (§4.2.2). */
    boolean isRemoved() {
        return !log.configuration().isVoter(self) && log.isConfigurationCommitted();
    }
}
