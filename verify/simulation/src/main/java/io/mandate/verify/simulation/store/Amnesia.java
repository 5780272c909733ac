package io.mandate.verify.simulation.store;

import io.mandate.raft.HardState;
import io.mandate.raft.Message;
import io.mandate.raft.Message.AppendRequest;
import io.mandate.raft.Message.AppendResponse;
import io.mandate.raft.Message.RollbackCheck;
import io.mandate.raft.Message.VoteRequest;
import io.mandate.raft.Message.VoteResponse;
import io.mandate.verify.simulation.timeline.Violation;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Knows what the members on old images have forgotten, and decides whether a violation is {@link Excuse#NO_PROOF}.
 *
 * <p>A member is <em>unaware</em> until it meets proof: a rollback check of more than it has, or a message about an
 * election from a leader to which it has acknowledged a committed entry that it lacks. A violation is excused only if
 * an unaware member has done what it would have refused with its memory, and that has had an effect:
 *
 * <ul>
 *   <li>Its vote, perhaps for itself, has helped to elect a leader. That excuses what the election itself violates. It
 *       excuses later violations only if it has a rival: one that still runs, or one of the same or a later term.
 *   <li>It has followed a leader of an earlier term than it had, and one of the forgotten terms has a leader too.
 * </ul>
 */
final class Amnesia {
    /** What two leaders that disagree can violate. A lack of progress is never excused. */
    private static final Set<String> HARM = Set.of(
            "Leader Completeness", "Election Safety", "State Machine Safety", "No Failure", "S1", "S2", "S4", "L1");

    private record Candidacy(int group, long term, long candidate) {}

    private record Vote(Candidacy candidacy, long voter) {}

    /** A member that had {@code lostTerm} has answered the leader of an earlier term. */
    private record Relapse(int group, long term, long lostTerm) {}

    /** A leader knows that a member has had a committed entry. */
    record Proof(NodeProcess leader, int group, long index) {}

    /** A member on an old image. */
    private static final class Forgetful {
        /** By group, the most that it has had. */
        final List<Volume> lost;

        final List<Proof> proofs;

        /** The groups in which its disk says that it has been rolled back. */
        final BitSet stored = new BitSet();

        // What follows is in the memory of a process.

        @Nullable
        NodeProcess process;

        boolean checked;
        long[] terms = {};
        long[] lastIndexes = {};

        Forgetful(List<Volume> lost, List<Proof> proofs) {
            this.lost = lost;
            this.proofs = proofs;
        }

        /** Takes what the process has stored by now. */
        void poll(NodeProcess running, int group) {
            if (process != running) {
                process = running;
                checked = false;
                terms = new long[lost.size()];
                lastIndexes = new long[lost.size()];
            }
            HardState hardState = running.hardState(group);
            if (hardState.isRecovering()) {
                stored.set(group);
            }
            terms[group] = Math.max(terms[group], hardState.term());
            lastIndexes[group] = Math.max(
                    lastIndexes[group],
                    Math.max(running.lastIndex(group), hardState.possiblyLost().index()));
        }

        boolean isUnaware(int group) {
            return !checked && !stored.get(group);
        }

        boolean isRefutedBy(NodeProcess from, int group, Message message) {
            if (message instanceof RollbackCheck rollbackCheck) {
                return rollbackCheck.member() == rollbackCheck.to()
                        && (rollbackCheck.seenTerm() > terms[group]
                                || rollbackCheck.acknowledged().index() > lastIndexes[group]);
            }
            return (message instanceof VoteRequest || (message instanceof VoteResponse vote && vote.preVote()))
                    && proofs.stream()
                            .anyMatch(proof -> proof.leader() == from
                                    && proof.group() == group
                                    && proof.index() > lastIndexes[group]);
        }

        /** A process has a term and entries before its disk has them. */
        void take(int group, Message message) {
            if (!(message instanceof RollbackCheck)) {
                terms[group] = Math.max(terms[group], message.term());
            }
            if (message instanceof AppendRequest append && append.previous().index() <= lastIndexes[group]) {
                long lastIndex = append.previous().index() + append.entries().size();
                lastIndexes[group] = Math.max(lastIndexes[group], lastIndex);
            }
        }

        boolean wouldHaveRefused(int group, VoteRequest request) {
            Volume had = lost.get(group);
            return request.purpose() != VoteRequest.Purpose.PRE_VOTE
                    && (request.term() <= had.term() || had.isAheadOf(request.last()));
        }
    }

    private final Environment environment;
    private final Consumer<Machine> checking;
    private final Map<Machine, Forgetful> members = new HashMap<>();

    /** The votes that unaware members were asked for, and would have refused with their memory. */
    private final Set<Vote> asked = new HashSet<>();

    /** Those of them that were given. */
    private final Set<Vote> given = new HashSet<>();

    private final Set<Relapse> relapses = new HashSet<>();
    private long excusedUntilNanos = -1;

    /** @param checking is told of each machine whose node has given proof to a member that was unaware */
    Amnesia(Environment environment, Consumer<Machine> checking) {
        this.environment = environment;
        this.checking = checking;
        environment.checkers.forEach(checker -> checker.observeElections(this::elected));
    }

    /** A machine that had so much, by group, has been rolled back to an image. */
    void begin(Machine machine, List<Volume> had, List<Proof> proofs) {
        List<Volume> lost = new ArrayList<>(had);
        Forgetful before = members.get(machine);
        for (int group = 0; before != null && group < lost.size(); group++) {
            lost.set(group, lost.get(group).max(before.lost.get(group)));
        }
        members.put(machine, new Forgetful(lost, proofs));
    }

    /** Whether the messages from and to a machine must be {@linkplain #received looked at}. */
    boolean concerns(Machine machine) {
        Forgetful member = members.get(machine);
        return member != null && member.stored.cardinality() < member.lost.size();
    }

    void received(NodeProcess from, NodeProcess to, int group, Message message) {
        Forgetful receiver = members.get(to.machine());
        if (receiver != null) {
            receiver.poll(to, group);
            if (receiver.isUnaware(group) && receiver.isRefutedBy(from, group, message)) {
                receiver.checked = true;
                given.removeIf(
                        vote -> vote.voter() == message.to() && vote.candidacy().candidate() == message.to());
                environment.tell(to.machine(), "has got proof of what it had from " + from.machine());
                checking.accept(from.machine());
            }
            receiver.take(group, message);
            if (message instanceof VoteRequest request
                    && receiver.isUnaware(group)
                    && receiver.wouldHaveRefused(group, request)) {
                asked.add(new Vote(new Candidacy(group, request.term(), request.from()), request.to()));
            }
        }
        Forgetful sender = members.get(from.machine());
        if (sender != null) {
            sent(sender, group, message);
        }
    }

    private void sent(Forgetful sender, int group, Message message) {
        long lostTerm = sender.lost.get(group).term();
        switch (message) {
            case VoteResponse response
            when response.granted() && !response.preVote() -> {
                Vote vote = new Vote(new Candidacy(group, response.term(), response.to()), response.from());
                if (asked.contains(vote)) {
                    given.add(vote);
                }
            }
            case VoteRequest request
            when sender.isUnaware(group) && sender.wouldHaveRefused(group, request) ->
                given.add(new Vote(new Candidacy(group, request.term(), request.from()), request.from()));
            case AppendResponse _
            when message.term() < lostTerm && sender.isUnaware(group) ->
                relapses.add(new Relapse(group, message.term(), lostTerm));
            default -> {}
        }
    }

    private void elected(int group, long term, Machine leader) {
        Candidacy won = new Candidacy(group, term, leader.id());
        if (given.stream().anyMatch(vote -> vote.candidacy().equals(won))) {
            environment.tell(leader, "is elected in group " + group + " by a member that knows no better");
            boolean rivalled = environment.checkers.get(group).hadLeaderIn(term, Long.MAX_VALUE)
                    || environment.machines().stream().anyMatch(other -> other != leader && other.leads(group));
            excusedUntilNanos =
                    Math.max(excusedUntilNanos, rivalled ? Long.MAX_VALUE : environment.timeline.nowNanos());
        }
    }

    boolean excuses(Violation found) {
        return HARM.contains(found.invariant())
                && (environment.timeline.nowNanos() <= excusedUntilNanos
                        || relapses.stream()
                                .anyMatch(relapse -> environment
                                        .checkers
                                        .get(relapse.group())
                                        .hadLeaderIn(relapse.term() + 1, relapse.lostTerm())));
    }
}
