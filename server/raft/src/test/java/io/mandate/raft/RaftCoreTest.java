package io.mandate.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.raft.Message.AppendRejection;
import io.mandate.raft.Message.AppendRequest;
import io.mandate.raft.Message.AppendResponse;
import io.mandate.raft.Message.RecoveryRequest;
import io.mandate.raft.Message.RecoveryResponse;
import io.mandate.raft.Message.RollbackCheck;
import io.mandate.raft.Message.VoteRequest;
import io.mandate.raft.Message.VoteRequest.Purpose;
import io.mandate.raft.Message.VoteResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** One core, given messages that no transcript can produce: very late ones, and those of a member with a bug. */
class RaftCoreTest {
    private static final long SECOND = 1_000_000_000;

    private static RaftCore member(long self, long term) {
        return new RaftCore(
                RaftOptions.of(SECOND, SECOND / 10, 0),
                self,
                new HardState(term, HardState.NOBODY),
                Snapshot.initial(Configuration.ofVoters(1, 2, 3)),
                List.of(),
                new SplittableRandom(1),
                0);
    }

    /** Member 1 in term 3, which member 3 has elected, and with which it has committed the term's first entry. */
    private static RaftCore leader() {
        RaftCore core = member(1, 2);
        core.advanceTo(core.dueNanos());
        iterate(core);
        core.receive(new VoteResponse(3, 1, 2, true, true));
        iterate(core);
        core.receive(new VoteResponse(3, 1, 3, false, true));
        iterate(core);
        core.receive(new AppendResponse(3, 1, 3, 0, 1, 0, false));
        iterate(core);
        assertThat(core.status().committedIndex()).isEqualTo(1);
        return core;
    }

    private static List<Ready> iterate(RaftCore core) {
        List<Ready> steps = new ArrayList<>();
        for (Optional<Ready> ready = core.ready(); ready.isPresent(); ready = core.ready()) {
            steps.add(ready.get());
            core.persisted(ready.get().number());
        }
        return steps;
    }

    private static AppendRequest heartbeat(long from, long to, long term, long round) {
        return new AppendRequest(from, to, term, Position.ZERO, List.of(), 0, round);
    }

    @Test
    void aSecondLeaderOfOneTermEndsAFollower() {
        RaftCore follower = member(3, 1);
        follower.receive(heartbeat(1, 3, 1, 0));
        assertThatThrownBy(() -> follower.receive(heartbeat(2, 3, 1, 0)))
                .isInstanceOf(AssertionError.class)
                .hasMessage("term 1 has a second leader");
    }

    @Test
    void anAcknowledgementOfAnEntryThatWasNeverMadeEndsTheLeader() {
        RaftCore leader = leader();
        assertThatThrownBy(() -> leader.receive(new AppendResponse(2, 1, 3, 0, 7, 0, false)))
                .isInstanceOf(AssertionError.class)
                .hasMessage("a member acknowledges entry 7, but the leader's log ends at 1");
    }

    @Test
    void aLeaderThatResignsAsksTheSuccessorWithTheMostOfTheLog() {
        RaftCore leader = leader();
        leader.resign(List.of(2L, 3L));
        assertThat(leader.leader()).isEqualTo(HardState.NOBODY);
        assertThat(iterate(leader).get(0).messages())
                .filteredOn(message -> !(message instanceof RollbackCheck))
                .containsExactly(new Message.TimeoutNow(1, 3, 3));
    }

    @Test
    void aMemberThatRefrainsCampaignsNeitherWhenAskedNorAfterATimeout() {
        RaftCore follower = member(3, 1);
        follower.receive(heartbeat(1, 3, 1, 0));
        iterate(follower);
        follower.refrainFromCampaigns(true);
        follower.receive(new Message.TimeoutNow(1, 3, 1));
        follower.advanceTo(follower.dueNanos());
        assertThat(iterate(follower)).isEmpty();

        follower.refrainFromCampaigns(false);
        follower.advanceTo(follower.dueNanos());
        assertThat(iterate(follower).get(0).messages()).hasSize(2).hasOnlyElementsOfType(Message.VoteRequest.class);
    }

    /** Member 3, long after its start, which the leader of term 1 has asked to take over. */
    private static RaftCore successor() {
        RaftCore successor = member(3, 1);
        successor.receive(heartbeat(1, 3, 1, 0));
        successor.advanceTo(SECOND / 2);
        successor.receive(new Message.TimeoutNow(1, 3, 1));
        iterate(successor);
        return successor;
    }

    @Test
    void aCandidateAsksANewlyConnectedVoterAndStaysACandidate() {
        RaftCore successor = successor();
        successor.connected(2);
        assertThat(sent(successor))
                .filteredOn(message -> !(message instanceof RollbackCheck))
                .containsExactly(new VoteRequest(3, 2, 2, Position.ZERO, Purpose.TRANSFER));
        successor.receive(new VoteResponse(2, 3, 2, false, true));
        assertThat(successor.leader()).isEqualTo(3);
    }

    @Test
    void aNewConnectionHastensAnElectionUnlessOneHasJustBegun() {
        RaftCore voter = member(1, 1);
        voter.receive(heartbeat(2, 1, 1, 0));
        voter.advanceTo(SECOND / 2);
        voter.receive(new VoteRequest(3, 1, 2, Position.ZERO, Purpose.TRANSFER));
        iterate(voter);
        long dueNanos = voter.dueNanos();
        voter.connected(2);
        assertThat(voter.dueNanos()).isEqualTo(dueNanos);

        voter.advanceTo(SECOND);
        voter.connected(2);
        assertThat(voter.dueNanos()).isLessThan(dueNanos);
    }

    /** A torn batch may have had all its entries, and lost only what followed them. */
    @Test
    void aPossibleLossThatTheLogRefutesAtTheStartIsRemovedFromTheDiskToo() {
        Position last = new Position(5, 5);
        RaftCore member = new RaftCore(
                RaftOptions.of(SECOND, SECOND / 10, 0),
                1,
                new HardState(5, 2, last),
                new Snapshot(last, Configuration.ofVoters(1, 2, 3)),
                List.of(),
                new SplittableRandom(1),
                0);
        assertThat(iterate(member)).map(Ready::hardState).containsExactly(Optional.of(new HardState(5, 2)));
    }

    /** A member of two voters and the learner 3, with one entry. */
    private static RaftCore besideALearner(long self) {
        return new RaftCore(
                RaftOptions.of(SECOND, SECOND / 10, 0),
                self,
                new HardState(1, HardState.NOBODY),
                new Snapshot(new Position(1, 1), new Configuration(List.of(1L, 2L), List.of(3L))),
                List.of(),
                new SplittableRandom(1),
                0);
    }

    /** Member 3 may have become a voter, and committed entries with member 2, which has forgotten them. */
    @Test
    void anAbstentionOfOneOfTwoVotersElectsNobodyUntilTheLearnerAgrees() {
        RaftCore candidate = besideALearner(1);
        candidate.advanceTo(candidate.dueNanos());
        iterate(candidate);
        candidate.receive(new Message.Abstention(2, 1, 1, true));
        assertThat(candidate.term()).isEqualTo(1);
        assertThat(sent(candidate)).contains(new VoteRequest(1, 3, 1, new Position(1, 1), Purpose.PRE_VOTE));
        candidate.receive(new VoteResponse(3, 1, 1, true, true));
        iterate(candidate);

        candidate.receive(new Message.Abstention(2, 1, 2, false));
        assertThat(candidate.leader()).isEqualTo(HardState.NOBODY);
        candidate.receive(new Message.Abstention(3, 1, 2, false));
        assertThat(candidate.leader()).isEqualTo(1);
    }

    @Test
    void aLearnerWithALongerLogAbstains() {
        RaftCore learner = besideALearner(3);
        learner.receive(new VoteRequest(1, 3, 1, Position.ZERO, Purpose.PRE_VOTE));
        assertThat(sent(learner)).contains(new Message.Abstention(3, 1, 1, true));
    }

    @Test
    void aNewVoterCommitsNothingBeforeItHasItsPromotion() {
        RaftCore leader = besideALearner(1);
        leader.advanceTo(leader.dueNanos());
        iterate(leader);
        leader.receive(new VoteResponse(2, 1, 1, true, true));
        iterate(leader);
        leader.receive(new VoteResponse(2, 1, 2, false, true));
        iterate(leader);
        leader.receive(new AppendResponse(2, 1, 2, 1, 2, 0, false));
        leader.changeMembers(leader.configuration().withLearner(4));
        iterate(leader);
        leader.receive(new AppendResponse(2, 1, 2, 2, 3, 0, false));
        leader.propose(() -> 1);
        leader.changeMembers(leader.configuration().withVoter(3));
        iterate(leader);

        leader.receive(new AppendResponse(3, 1, 2, 1, 4, 0, false));
        assertThat(leader.status().committedIndex()).isEqualTo(3);
        leader.receive(new AppendResponse(3, 1, 2, 4, 5, 0, false));
        assertThat(leader.status().committedIndex()).isEqualTo(5);
    }

    @Test
    void aCallerThatPersistsOutOfOrderIsStopped() {
        RaftCore leader = leader();
        assertThatThrownBy(() -> leader.persisted(1)).isInstanceOf(AssertionError.class);
        assertThatThrownBy(() -> leader.persisted(1_000)).isInstanceOf(AssertionError.class);
    }

    /** Read rounds are counted anew in each term, so the number in an earlier term's request proves nothing. */
    @Test
    void theRefusalOfAnEarlierTermsHeartbeatConfirmsNoRead() {
        RaftCore other = member(2, 3);
        other.receive(heartbeat(1, 2, 1, 1));
        List<Message> refusals = iterate(other).get(0).messages();
        assertThat(refusals).hasSize(1);

        RaftCore leader = leader();
        leader.requestRead();
        iterate(leader);
        leader.receive(refusals.get(0));
        assertTheReadWaitsForAnAnswer(leader);
    }

    @Test
    void aRejectionWithARoundThatHasNotBegunConfirmsNoRead() {
        RaftCore leader = leader();
        leader.receive(new AppendRejection(2, 1, 3, 0, Position.ZERO, 50));
        leader.requestRead();
        assertTheReadWaitsForAnAnswer(leader);
    }

    private static List<Message> sent(RaftCore core) {
        return iterate(core).stream()
                .flatMap(ready -> Stream.concat(ready.messages().stream(), ready.durableMessages().stream()))
                .toList();
    }

    private static RecoveryRequest recovering(long nonce, long matchIndex, long round) {
        return new RecoveryRequest(nonce, new AppendResponse(2, 1, 3, 0, matchIndex, round, false));
    }

    @Test
    void aMemberThatIsRecoveringCommitsNothingAndConfirmsNoRead() {
        RaftCore leader = leader();
        leader.propose(new Text("a"));
        leader.requestRead();
        iterate(leader);
        leader.receive(recovering(7, 2, 1));
        assertThat(iterate(leader)).noneMatch(ready -> ready.reads().isPresent());
        assertThat(leader.status().committedIndex()).isEqualTo(1);
    }

    /** Member 3 may be a candidate of a later term, with a vote that member 2 has forgotten. */
    @Test
    void aRecoveryEndsOnlyWhenEveryVoterHasAnsweredSinceItBegan() {
        RaftCore leader = leader();
        leader.receive(recovering(7, 1, 0));
        iterate(leader);
        leader.receive(new AppendResponse(3, 1, 3, 1, 1, 0, false));
        leader.receive(recovering(7, 1, 1));
        assertThat(sent(leader)).doesNotHaveAnyElementsOfTypes(RecoveryResponse.class);

        leader.receive(new AppendResponse(3, 1, 3, 1, 1, 1, false));
        leader.receive(recovering(7, 1, 1));
        assertThat(sent(leader)).contains(new RecoveryResponse(1, 2, 3, 7, new Position(1, 3)));

        leader.receive(recovering(8, 1, 1));
        assertThat(sent(leader)).as("the next recovery").doesNotHaveAnyElementsOfTypes(RecoveryResponse.class);
    }

    @Test
    void aMemberThatHasForgottenATermTakesItAndIgnoresTheEndOfAnEarlierRecovery() {
        RaftCore member = member(2, 3);
        member.receive(new RollbackCheck(3, 2, 1, 2, 3, Position.ZERO));
        assertThat(member.hardState().isPossiblyTruncated()).isFalse();

        member.receive(new RollbackCheck(3, 2, 1, 2, 4, Position.ZERO));
        member.receive(new RecoveryResponse(1, 2, 4, 7, Position.ZERO));
        assertThat(member.hardState()).isEqualTo(new HardState(4, HardState.NOBODY, HardState.UNBOUNDED));
    }

    @Test
    void aMemberWhoseOlderDiskHasAnotherEntryInPlaceOfOneThatItAcknowledgedGetsThatAgain() {
        RaftCore leader = leader();
        leader.connected(3);
        iterate(leader);
        leader.receive(new AppendRejection(3, 1, 3, 1, new Position(1, 2), 0));
        assertThat(sent(leader))
                .filteredOn(message -> message instanceof AppendRequest && message.to() == 3)
                .extracting(message -> ((AppendRequest) message).previous())
                .containsExactly(Position.ZERO);
    }

    @Test
    void aMemberThatWaitsForNothingLearnsOfTheLastCommitAtOnce() {
        RaftCore leader = leader();
        leader.propose(new Text("a"));
        leader.propose(new Text("b"));
        iterate(leader);
        leader.receive(new AppendResponse(3, 1, 3, 1, 2, 0, false));
        assertThat(sent(leader)).as("while another entry is under way").isEmpty();

        leader.receive(new AppendResponse(3, 1, 3, 2, 3, 0, false));
        assertThat(sent(leader))
                .filteredOn(message -> message.to() == 3)
                .extracting(message -> ((AppendRequest) message).committedIndex())
                .containsExactly(3L);
    }

    @Test
    void aFollowerTakesOnlyAnEntryOfItsOwnLogForCommitted() {
        RaftCore follower = member(3, 1);
        follower.receive(new AppendRequest(1, 3, 1, Position.ZERO, List.of(new Entry(1, 1, new Text("a"))), 0, 0));
        follower.learnCommitted(new Position(1, 2));
        follower.learnCommitted(new Position(2, 1));
        assertThat(follower.status().committedIndex()).isZero();

        follower.learnCommitted(new Position(1, 1));
        assertThat(follower.status().committedIndex()).isEqualTo(1);
    }

    @Test
    void whatAMemberAcknowledgedBeforeItConnectedAnewCommitsNothing() {
        RaftCore leader = leader();
        leader.propose(new Text("a"));
        Ready unwritten = leader.ready().orElseThrow();
        leader.receive(new AppendResponse(3, 1, 3, 1, 2, 0, false));
        leader.connected(3);
        leader.persisted(unwritten.number());
        assertThat(leader.status().committedIndex()).isEqualTo(1);

        leader.receive(new AppendResponse(3, 1, 3, 2, 2, 0, false));
        assertThat(leader.status().committedIndex()).isEqualTo(2);
    }

    @Test
    void membersThatAreRecoveringKeepTheirLeaderOnlyWhileAllVotersAnswer() {
        RaftCore leader = leader();
        for (int beat = 0; beat < 50; beat++) {
            leader.advanceTo(leader.dueNanos());
            leader.receive(recovering(7, 0, 0));
            leader.receive(new RecoveryRequest(8, new AppendResponse(3, 1, 3, 0, 0, 0, false)));
            iterate(leader);
        }
        assertThat(leader.leader()).isEqualTo(1);
        for (int beat = 0; beat < 12; beat++) {
            leader.advanceTo(leader.dueNanos());
            leader.receive(recovering(7, 0, 0));
            iterate(leader);
        }
        assertThat(leader.leader()).isEqualTo(HardState.NOBODY);
    }

    @Test
    void aRepeatedProbeIsAnsweredBeforeTheDiskAlsoIfItHasGrown() {
        RaftCore follower = member(3, 1);
        Entry first = new Entry(1, 1, TermStart.INSTANCE);
        follower.receive(new AppendRequest(1, 3, 1, Position.ZERO, List.of(first), 0, 0));
        assertThat(follower.ready().orElseThrow().messages()).isEmpty();

        List<Entry> more = List.of(first, new Entry(2, 1, new Text("proposed meanwhile")));
        follower.receive(new AppendRequest(1, 3, 1, Position.ZERO, more, 0, 0));
        assertThat(follower.ready().orElseThrow().messages())
                .containsExactly(new AppendResponse(3, 1, 1, 0, 0, 0, false));
    }

    /** Member 1 in term 2, with two entries of that term of which it keeps none in memory. */
    private static RaftCore withEntries(HardState hardState) {
        return new RaftCore(
                RaftOptions.of(SECOND, SECOND / 10, 0).within(2, 1 << 20),
                1,
                hardState,
                Snapshot.initial(Configuration.ofVoters(1, 2, 3)),
                List.of(new Entry(1, 2, new Text("first")), new Entry(2, 2, new Text("second"))),
                new SplittableRandom(1),
                0);
    }

    private static void elect(RaftCore core, long... voters) {
        core.advanceTo(core.dueNanos());
        iterate(core);
        for (boolean preVote : new boolean[] {true, false}) {
            long term = core.term();
            for (long voter : voters) {
                core.receive(new VoteResponse(voter, 1, term, preVote, true));
            }
            iterate(core);
        }
    }

    @Test
    void aMemberThatIsRecoveringRefusesACandidateThatLacksItsEntries() {
        RaftCore member = withEntries(new HardState(2, HardState.NOBODY, HardState.UNBOUNDED));
        member.receive(new VoteRequest(3, 1, 3, new Position(1, 2), Purpose.ELECTION));
        assertThat(sent(member)).contains(new VoteResponse(1, 3, 3, false, false));
    }

    @Test
    void aMemberThatIsRecoveringIsElectedByAllVotersOnlyAndCountsFromThenOn() {
        RaftCore member = withEntries(new HardState(2, HardState.NOBODY, HardState.UNBOUNDED));
        elect(member, 2);
        assertThat(member.hardState()).isEqualTo(new HardState(2, HardState.NOBODY, HardState.UNBOUNDED));
        elect(member, 2, 3);
        assertThat(member.leader()).isEqualTo(1);
        assertThat(member.hardState()).isEqualTo(new HardState(3, 1));
    }

    @Test
    void aMemberThatHasRestartedDuringAnElectionCannotAbstainInIt() {
        RaftCore candidate = successor();
        candidate.receive(new Message.Abstention(1, 3, 2, false));
        candidate.connected(2);
        candidate.receive(new Message.Abstention(2, 3, 2, false));
        assertThat(candidate.leader()).isEqualTo(HardState.NOBODY);
    }

    @Test
    void aMemberThatHasJustStartedBeginsNoElectionBeforeTheRollbackChecksOfEachVoterThatRuns() {
        RaftCore member = withEntries(new HardState(2, HardState.NOBODY));
        member.connected(2);
        member.connected(3);
        elect(member, 2);
        assertThat(member.term()).isEqualTo(2);
        member.receive(new VoteResponse(3, 1, 2, true, false));
        assertThat(member.term()).isEqualTo(3);
    }

    @Test
    void aVoterThatStaysSilentDelaysTheFirstElectionByFiveTimeoutsAtMost() {
        RaftCore member = withEntries(new HardState(2, HardState.NOBODY));
        member.connected(3);
        member.advanceTo(5 * SECOND);
        iterate(member);
        member.receive(new VoteResponse(2, 1, 2, true, true));
        assertThat(member.term()).isEqualTo(3);
    }

    @Test
    void aLeaderThatLacksACommittedEntryEndsTheMemberBeforeItsLogChanges() {
        RaftCore member = withEntries(new HardState(2, HardState.NOBODY));
        member.recallAcknowledgedByAll(new Position(2, 2));
        List<Entry> other = List.of(new Entry(2, 3, TermStart.INSTANCE));
        assertThatThrownBy(() -> member.receive(new AppendRequest(2, 1, 3, new Position(1, 2), other, 0, 0)))
                .isInstanceOf(ForgottenCommitError.class)
                .hasMessageContainingAll("has entry 2/3", "up to 2/2");
        assertThat(member.last()).isEqualTo(new Position(2, 2));
    }

    private static Ready.LogRead readForMemberTwo(RaftCore leader) {
        leader.receive(new AppendRejection(2, 1, leader.term(), leader.last().index() - 1, Position.ZERO, 0));
        return iterate(leader).stream()
                .flatMap(ready -> ready.logReads().stream())
                .findFirst()
                .orElseThrow();
    }

    @Test
    void entriesThatWereReadInAnEarlierTermAreNotSent() {
        RaftCore core = withEntries(new HardState(2, HardState.NOBODY));
        elect(core, 3);
        Ready.LogRead earlier = readForMemberTwo(core);
        List<Entry> replaced = List.of(new Entry(1, 2, new Text("first")), new Entry(2, 2, new Text("second")));
        core.receive(new AppendRequest(3, 1, 4, new Position(1, 2), List.of(new Entry(2, 4, new Text("new"))), 2, 0));
        iterate(core);
        elect(core, 3);
        Ready.LogRead present = readForMemberTwo(core);

        core.read(earlier, replaced);
        assertThat(sent(core)).doesNotHaveAnyElementsOfTypes(AppendRequest.class);
        core.read(present, replaced.subList(0, 1));
        assertThat(sent(core)).hasAtLeastOneElementOfType(AppendRequest.class);
    }

    @Test
    void aSnapshotThatHasOutlastedItsTermIsInstalled() {
        RaftCore member = member(2, 5);
        Snapshot snapshot = new Snapshot(new Position(40, 3), Configuration.ofVoters(1, 2, 3));
        member.receive(new Message.SnapshotReceived(1, 2, 3, snapshot));
        assertThat(iterate(member)).map(Ready::restored).containsExactly(Optional.of(snapshot));
        assertThat(member.leader()).isEqualTo(HardState.NOBODY);
    }

    private static void assertTheReadWaitsForAnAnswer(RaftCore leader) {
        assertThat(iterate(leader))
                .as("nobody has answered since the read began")
                .noneMatch(ready -> ready.reads().isPresent());
        leader.receive(new AppendResponse(3, 1, 3, 1, 1, 1, false));
        assertThat(iterate(leader)).anyMatch(ready -> ready.reads().isPresent());
    }
}
