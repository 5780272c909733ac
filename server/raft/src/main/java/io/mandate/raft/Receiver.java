package io.mandate.raft;

import static io.mandate.raft.Invariants.check;

import io.mandate.raft.Message.Abstention;
import io.mandate.raft.Message.AppendRejection;
import io.mandate.raft.Message.AppendRequest;
import io.mandate.raft.Message.AppendResponse;
import io.mandate.raft.Message.ReadRequest;
import io.mandate.raft.Message.ReadResponse;
import io.mandate.raft.Message.RecoveryRequest;
import io.mandate.raft.Message.RecoveryResponse;
import io.mandate.raft.Message.RollbackCheck;
import io.mandate.raft.Message.SnapshotReceived;
import io.mandate.raft.Message.TimeoutNow;
import io.mandate.raft.Message.VoteRequest;
import io.mandate.raft.Message.VoteRequest.Purpose;
import io.mandate.raft.Message.VoteResponse;
import java.util.function.Consumer;

/**
 * Handles each kind of Raft message that arrives from another member. The member's state and its changes of role are in
 * {@link RaftCore}.
 */
final class Receiver {
    private final RaftCore core;
    private final RaftLog log;
    private final Promises promises;
    private final long self;
    private final long electionTimeoutNanos;

    Receiver(RaftCore core, RaftLog log, Promises promises, long self, long electionTimeoutNanos) {
        this.core = core;
        this.log = log;
        this.promises = promises;
        this.self = self;
        this.electionTimeoutNanos = electionTimeoutNanos;
    }

    /**
     * Dispatches a message, and first adopts its term if that is later. Only rollback checks, and messages of the
     * present term, reach their handlers.
     */
    void receive(Message message) {
        if (message instanceof RollbackCheck) {
            dispatch(message);
            return;
        }
        if (message instanceof VoteRequest) {
            // Sends the rollback checks before the response. The response can raise the candidate's term or elect it,
            // and a rollback of its disk could then go undetected.
            promises.tell(message.from());
        }
        if (message.term() < core.term()) {
            receiveLate(message);
            return;
        }
        if (message.term() > core.term()) {
            if (message instanceof VoteRequest request && request.purpose() != Purpose.TRANSFER && hearsLeader()) {
                return; // the candidate was cut off, or removed: it must not depose a working leader (§4.2.3)
            }
            core.follow(message.term(), HardState.NOBODY);
        }
        dispatch(message);
    }

    private void dispatch(Message message) {
        switch (message) {
            case AppendRequest request -> onAppendRequest(request);
            case AppendResponse response -> onAppendResponse(response);
            case AppendRejection rejection -> onAppendRejection(rejection);
            case ReadRequest request -> onReadRequest(request);
            case ReadResponse response -> onReadResponse(response);
            case VoteRequest request -> onVoteRequest(request);
            case VoteResponse response -> onVoteResponse(response);
            case Abstention abstention -> onAbstention(abstention);
            case TimeoutNow request -> onTimeoutNow(request);
            case SnapshotReceived received -> onSnapshotReceived(received);
            case RollbackCheck rollbackCheck -> onRollbackCheck(rollbackCheck);
            case RecoveryRequest request -> onRecoveryRequest(request);
            case RecoveryResponse response -> onRecoveryResponse(response);
        }
    }

    private boolean hearsLeader() {
        return core.role() instanceof Leader
                || (core.role() instanceof Follower follower && follower.hears(electionTimeoutNanos, core.nowNanos()));
    }

    /** Refuses a request of an earlier term, so that its sender learns of the present one (§3.3). */
    private void receiveLate(Message message) {
        switch (message) {
            case VoteRequest request -> {
                boolean preVote = request.purpose() == Purpose.PRE_VOTE;
                core.send(new VoteResponse(self, request.from(), core.term(), preVote, false));
            }
            case AppendRequest request -> {
                long round = ReadRounds.confirmedBy(request);
                core.send(new AppendRejection(
                        self, request.from(), core.term(), request.previous().index(), log.last(), round));
            }
            case SnapshotReceived received
            when !(core.role() instanceof Leader) -> {
                // A snapshot has only committed entries, which are valid in every term, so it is installed anyway. The
                // leader's next probe finds them.
                install(received.from(), received.snapshot());
                if (core.role() instanceof Candidate) {
                    core.follow(core.term(), HardState.NOBODY);
                }
            }
            default -> {}
        }
    }

    /** Whether the leader may count this member's answers. One that is recovering may have voted in a later term. */
    private boolean mayBeCounted() {
        return !core.hardState().isRecovering();
    }

    private void onVoteRequest(VoteRequest request) {
        boolean preVote = request.purpose() == Purpose.PRE_VOTE;
        promises.note(request.from(), request.term(), Position.ZERO);
        if (preVote && core.isWritingVote()) {
            return; // the answer would arrive with the vote that decides the present term, and begin another one
        }
        boolean upToDate = request.last().isUpToDateWith(logToDefend());
        // A learner with a longer log abstains instead of refusing, because its responses have committed nothing, and
        // it cannot campaign itself.
        boolean granted = (upToDate || log.configuration().learners().contains(self))
                && (preVote ? !hearsLeader() : core.hardState().allows(request.from()));
        if (granted && !preVote) {
            if (core.hardState().vote() == HardState.NOBODY) {
                core.setHardState(core.hardState().with(core.term(), request.from()));
            }
            check(
                    core.hardState().vote() == request.from(),
                    "a vote in term %d is granted that another candidate has",
                    core.term());
            if (core.role().leader() == HardState.NOBODY) {
                core.follow(core.term(), HardState.NOBODY); // gives the candidate time to win
            }
        }
        core.send(
                granted && !(upToDate && core.hardState().vouchesFor(request.last()))
                        ? new Abstention(self, request.from(), core.term(), preVote)
                        : new VoteResponse(self, request.from(), core.term(), preVote, granted));
    }

    /**
     * Returns the position that a candidate's log must reach to get this member's vote. It is the end of the log even
     * while this member is recovering, because it may still have the only copy of an entry.
     */
    private Position logToDefend() {
        return log.last();
    }

    private void onVoteResponse(VoteResponse response) {
        promises.note(response.from(), response.term(), Position.ZERO);
        count(response.preVote(), poll -> poll.voted(response.from(), response.granted()));
    }

    private void onAbstention(Abstention abstention) {
        count(abstention.preVote(), poll -> poll.abstained(abstention.from()));
    }

    private void count(boolean preVote, Consumer<Poll> answer) {
        if (core.role() instanceof Candidate candidate) {
            candidate.pollOf(preVote).ifPresent(answer.andThen(core::count));
        }
    }

    private void onAppendRequest(AppendRequest request) {
        Follower follower = followed(request.from());
        requireCommittedKept(request.from(), request.previous());
        request.entries().forEach(entry -> requireCommittedKept(request.from(), entry.position()));
        boolean newRound = follower.joins(request.round());
        if (!log.matches(request.previous())) {
            core.send(new AppendRejection(
                    self,
                    request.from(),
                    core.term(),
                    request.previous().index(),
                    log.lastWithin(request.previous()),
                    mayBeCounted() ? request.round() : ReadRounds.NONE));
            return;
        }
        boolean heartbeat = isHeartbeat(request);
        log.merge(request.entries());
        long lastIndex = request.lastIndex();
        follower.verified(lastIndex);
        log.commit(request.committedInBoth());
        boolean durable = log.isDurable(lastIndex);
        if (durable || heartbeat || newRound) {
            core.send(response(request, Math.min(lastIndex, log.durableIndex())));
        }
        if (!durable && !request.entries().isEmpty()) {
            core.sendWhenDurable(response(request, lastIndex));
        }
    }

    /**
     * Whether a request serves as a heartbeat, so that its response must not wait for a slow disk. That includes a
     * repeated probe, which replaces the heartbeat. It is recognized by its first entry, because under load it has more
     * entries each time.
     */
    private boolean isHeartbeat(AppendRequest request) {
        return request.entries().isEmpty()
                || log.has(request.entries().getFirst().position());
    }

    private void requireCommittedKept(long leader, Position ofLeader) {
        if (log.isContradictedBy(ofLeader)) {
            throw new ForgottenCommitError(leader, ofLeader, log.lastCommitted());
        }
    }

    private Message response(AppendRequest request, long matchIndex) {
        return response(request.from(), request.previous().index(), matchIndex, request.round());
    }

    private Message response(long leader, long requestedIndex, long matchIndex, long round) {
        AppendResponse response =
                new AppendResponse(self, leader, core.term(), requestedIndex, matchIndex, round, core.wantsCommits());
        return mayBeCounted() ? response : new RecoveryRequest(core.recoveryNonce(), response);
    }

    /**
     * Makes this member a follower of the sender of a message that only the term's leader sends, and returns that role.
     */
    private Follower followed(long leader) {
        if (core.role() instanceof Leader) {
            throw new AssertionError("members " + self + " and " + leader + " both lead in term " + core.term());
        }
        if (core.role() instanceof Follower follower && follower.leader() == leader) {
            follower.heard(core.nowNanos());
            return follower;
        }
        check(core.role().leader() == HardState.NOBODY, "term %d has a second leader", core.term());
        return core.follow(core.term(), leader);
    }

    private void onAppendResponse(AppendResponse response) {
        if (core.role() instanceof Leader leader) {
            leader.onAppendResponse(response);
        }
    }

    private void onAppendRejection(AppendRejection rejection) {
        if (core.role() instanceof Leader leader) {
            leader.onAppendRejection(rejection);
        }
    }

    private void onSnapshotReceived(SnapshotReceived received) {
        Follower follower = followed(received.from());
        install(received.from(), received.snapshot());
        long lastIndex = received.snapshot().last().index();
        follower.verified(lastIndex);
        core.sendWhenDurable(response(received.from(), lastIndex, lastIndex, ReadRounds.NONE));
    }

    private void install(long sender, Snapshot snapshot) {
        requireCommittedKept(sender, snapshot.last());
        if (!log.has(snapshot.last())) {
            core.restore(snapshot);
        }
        log.commit(snapshot.last().index());
    }

    private void onReadRequest(ReadRequest request) {
        if (core.role() instanceof Leader leader) {
            leader.addReads(request.from(), request.ticket());
        }
    }

    private void onReadResponse(ReadResponse response) {
        if (core.role() instanceof Follower follower) {
            check(
                    follower.verifiedIndex() <= log.lastIndex(),
                    "the log was equal to the leader's up to %d, and now ends at %d",
                    follower.verifiedIndex(),
                    log.lastIndex());
            // The read index is committed, so the follower need not wait for the next append to learn that.
            log.commit(Math.min(response.index(), follower.verifiedIndex()));
        }
        core.answerReads(response.ticket(), response.index(), 0);
    }

    private void onTimeoutNow(TimeoutNow request) {
        if (core.role().leader() == request.from()
                && core.mayCampaign()
                && mayBeCounted()
                && log.configuration().isVoter(self)) {
            core.stand(Purpose.TRANSFER);
        }
    }

    private void onRollbackCheck(RollbackCheck rollbackCheck) {
        if (rollbackCheck.member() != self) {
            promises.note(rollbackCheck.member(), rollbackCheck.seenTerm(), rollbackCheck.acknowledged());
        } else if (core.isRefutedBy(rollbackCheck)) {
            core.beginRecovery();
            core.follow(Math.max(core.term(), rollbackCheck.seenTerm()), HardState.NOBODY);
        }
    }

    private void onRecoveryRequest(RecoveryRequest request) {
        if (core.role() instanceof Leader leader) {
            leader.onRecoveryRequest(request);
        }
    }

    private void onRecoveryResponse(RecoveryResponse response) {
        if (core.hardState().isRecovering() && response.nonce() == core.recoveryNonce()) {
            core.setPossiblyLost(response.last());
        }
    }
}
