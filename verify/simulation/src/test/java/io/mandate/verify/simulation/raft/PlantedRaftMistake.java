package io.mandate.verify.simulation.raft;

import io.mandate.raft.Configuration;
import io.mandate.raft.Message;
import io.mandate.verify.simulation.Mistakes.AlwaysFalse;
import io.mandate.verify.simulation.Mistakes.AlwaysTrue;
import io.mandate.verify.simulation.MutatedSimulation;
import java.util.List;
import net.bytebuddy.asm.Advice;

/**
 * The mistakes that implementations of Raft are known for: each takes away a rule of the core. "Assertion" is what the
 * core detects itself.
 */
public enum PlantedRaftMistake {
    VOTE_TOLD_BEFORE_IT_IS_DURABLE(
            2_603, "Outbox", "isHardStateDurable", AlwaysTrue.class, "Election Safety|Assertion"),
    ACKNOWLEDGED_BEFORE_FORCED(84, "RaftLog", "durableIndex", LastIndex.class, "Leader Completeness"),
    VOTE_FOR_A_SHORTER_LOG(1, "Position", "isUpToDateWith", AlwaysTrue.class, "Leader Completeness"),
    TWO_VOTES_IN_A_TERM(16, "HardState", "allows", AlwaysTrue.class, "Election Safety|Assertion"),
    PREVIOUS_ENTRY_NOT_CHECKED(73, "RaftLog", "matches", AlwaysTrue.class, "State Machine Safety|Log Matching"),
    COMMITTED_ENTRIES_TRUNCATED(1, "RaftLog", "conflicts", AlwaysTrue.class, "Assertion"),
    COMMITTED_BEYOND_THE_OWN_LOG(
            2, "Message$AppendRequest", "committedInBoth", CommittedIndex.class, "State Machine Safety|Assertion"),
    READ_WITHOUT_A_ROUND(666, "ReadRounds", "isConfirmed", AlwaysTrue.class, "Linearizability|Proof of Leadership"),
    READ_BEFORE_THE_FIRST_COMMIT(1, "Leader", "knowsCommitted", AlwaysTrue.class, "Linearizability"),
    LEARNER_COUNTED(7, "Configuration", "electorate", Members.class, "Progress"),
    TWO_MEMBERS_CHANGED_AT_ONCE(
            627, "Configuration", "overlaps", AlwaysTrue.class, "Election Safety|Leader Completeness"),
    CHANGE_DURING_ANOTHER(
            1_002, "RaftLog", "isConfigurationCommitted", AlwaysTrue.class, "Election Safety|Leader Completeness"),
    CHANGE_BEFORE_THE_FIRST_COMMIT(2_590, "Leader", "mayChangeMembers", AlwaysTrue.class, "Leader Completeness"),
    TRANSFER_TO_ONE_THAT_LAGS(3, "Leader", "hasWholeLog", AlwaysTrue.class, "Leadership Transfer"),

    ROUND_OF_AN_EARLIER_TERM_CONFIRMED(50, "ReadRounds", "confirmedBy", RoundRepeated.class, "Proof of Leadership"),
    VOTE_DESPITE_A_LOST_TAIL(184, "HardState", "vouchesFor", AlwaysTrue.class, "Leader Completeness"),
    DOUBT_ENDED_TOO_EARLY(19, "HardState", "isSettledBy", AlwaysTrue.class, "Leader Completeness"),
    ABSTENTIONS_ALWAYS_COUNTED(66, "Poll", "isUnopposed", AlwaysTrue.class, "Leader Completeness"),
    ABSTENTIONS_NEVER_COUNTED(129, "Poll", "isUnopposed", AlwaysFalse.class, "Progress"),
    OLDER_DISK_NOT_NOTICED(324, "Promises", "isBroken", AlwaysFalse.class, "Leader Completeness|Election Safety"),
    UNCOMMITTED_ENTRY_TAKEN_FOR_A_PROMISE(520, "Leader", "promisedIndex", Acknowledged.class, "No False Alarm"),
    COUNTED_WHILE_RECOVERING(4, "Receiver", "mayBeCounted", AlwaysTrue.class, "Repair|Leader Completeness"),
    RECOVERY_WITHOUT_ALL_VOTERS(624, "Recoveries", "haveAllFollowedIn", AlwaysTrue.class, "Forgotten Vote"),

    /** Rare: it takes the events of the thesis' figure 3.7. */
    OLDER_TERM_COMMITTED_BY_COUNTING(2_615, "Leader", "isOfThisTerm", AlwaysTrue.class, "Leader Completeness");

    /**
     * The first seed that detected the mistake when the seeds were last searched from 1. It is tried first, because the
     * search takes minutes.
     */
    final long knownSeed;

    /** The guarantees that may be the first to break, as a regular expression. */
    final String violated;

    private final String type;
    private final String method;
    private final Class<?> advice;

    PlantedRaftMistake(long knownSeed, String type, String method, Class<?> advice, String violated) {
        this.knownSeed = knownSeed;
        this.type = "io.mandate.raft." + type;
        this.method = method;
        this.advice = advice;
        this.violated = violated;
    }

    public MutatedSimulation simulation() {
        return new MutatedSimulation(RaftSimulation.class, type, method, advice);
    }

    /** A refusal repeats the round of its request, and the leader believes it. */
    static final class RoundRepeated {
        private RoundRepeated() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable")
        static void returned(@Advice.Argument(0) Message message, @Advice.Return(readOnly = false) long round) {
            round = message instanceof Message.AppendRequest request
                    ? request.round()
                    : ((Message.AppendRejection) message).round();
        }
    }

    static final class Acknowledged {
        private Acknowledged() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable")
        static void returned(@Advice.Argument(0) long acknowledgedIndex, @Advice.Return(readOnly = false) long result) {
            result = acknowledgedIndex;
        }
    }

    static final class LastIndex {
        private LastIndex() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable")
        static void returned(
                @Advice.FieldValue("lastIndex") long lastIndex, @Advice.Return(readOnly = false) long result) {
            result = lastIndex;
        }
    }

    static final class CommittedIndex {
        private CommittedIndex() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable")
        static void returned(
                @Advice.FieldValue("committedIndex") long committedIndex,
                @Advice.Return(readOnly = false) long result) {
            result = committedIndex;
        }
    }

    static final class Members {
        private Members() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable")
        static void returned(
                @Advice.This Configuration configuration, @Advice.Return(readOnly = false) List<Long> result) {
            result = configuration.members();
        }
    }
}
