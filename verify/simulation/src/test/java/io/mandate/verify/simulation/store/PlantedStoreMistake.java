package io.mandate.verify.simulation.store;

import io.mandate.keyspace.Keyspace;
import io.mandate.raft.Message;
import io.mandate.raft.Position;
import io.mandate.raft.RaftCore;
import io.mandate.verify.simulation.Mistakes.AlwaysFalse;
import io.mandate.verify.simulation.Mistakes.AlwaysTrue;
import io.mandate.verify.simulation.Mistakes.Nothing;
import io.mandate.verify.simulation.MutatedSimulation;
import io.mandate.verify.simulation.MutatedSimulation.Mutation;
import java.util.List;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.implementation.bytecode.assign.Assigner;
import org.jspecify.annotations.Nullable;

/** Mistakes of what surrounds the consensus core, each with the invariant that it breaks. */
public enum PlantedStoreMistake {
    VOTE_FORGOTTEN_BY_A_RESTART(31, "server.log.SegmentLog", "note", Empty.class, "Election Safety"),
    APPLIED_TWICE_AFTER_A_RESTART(11, "server.raft.group.Applier", "restore", OneLess.class, "State Machine Safety"),
    HEARTBEATS_TAKEN_FOR_ANOTHER_GROUPS(
            6, "server.raft.codec.MessageCodec", "write", HeartbeatOfGroupZero.class, "No Failure"),
    READ_BEFORE_ALL_IS_APPLIED(6, "server.raft.group.ReadBarriers", "applied", Latest.class, "S1"),
    WRITE_ACKNOWLEDGED_BEFORE_IT_IS_APPLIED(
            6, "server.raft.proposal.ProposalQueue", "completeAnswered", Latest.class, "Own Write"),
    REPEATED_REQUEST_APPLIED_AGAIN(1, "keyspace.dedup.ClientSessions", "remember", Nothing.class, "S3"),
    SNAPSHOT_WITHOUT_LEASES(41, "keyspace.state.StateBuilder", "addLease", Nothing.class, "S4"),
    SNAPSHOT_WITHOUT_SESSIONS(11, "keyspace.state.StateBuilder", "addAnswer", Nothing.class, "S4"),
    SNAPSHOT_WITHOUT_MEMBERS(11, "keyspace.state.StateBuilder", "addMember", Nothing.class, "S4"),
    EVENTS_DROPPED_WHEN_A_WATCH_IS_SLOW(6, "server.watch.WatchHub", "unsyncAll", Nothing.class, "S5"),
    RENEWAL_WITHOUT_EFFECT(6, "server.lease.LeaseClock", "renew", RenewedLongAgo.class, "L1"),
    SUSPENSION_OF_THE_LEADER_COUNTED(531, "server.lease.SuspensionAwareClock", "read", AsPlanned.class, "L3"),
    LEASE_NOT_GIVEN_ITS_WHOLE_TIME_BY_THE_NEXT_LEADER(1, "server.lease.LeaseClock", "start", LongAgo.class, "L4"),
    RENEWAL_THAT_LEAVES_THE_CHECKPOINT(
            41, "server.lease.LeaseRequests", "mayHaveReplicatedEnd", AlwaysFalse.class, "L1|L4"),
    LONG_LEASE_WITHOUT_A_CHECKPOINT(136, "server.lease.LeaseClock", "isIdle", AlwaysFalse.class, "L4"),

    ABSENT_VOTER_TAKEN_FOR_LOST(13, "raft.Poll", "isUnopposed", AlwaysTrue.class, "Leader Completeness"),
    RECOVERING_MEMBER_IGNORES_ITS_LOG(
            733, "raft.Receiver", "logToDefend", NoneInARecovery.class, "Leader Completeness"),
    TRANSFERS_THAT_CANCEL_EACH_OTHER(
            18, "server.raft.snapshot.GroupSnapshots", "isUnderWay", AlwaysFalse.class, "Progress"),
    REPAIR_WITHIN_ONE_ELECTION_TIMEOUT(643, "raft.Leader", "canEndRecoveries", AlwaysFalse.class, "Progress") {
        // A snapshot that has outlasted its term is installed too.
        @Override
        List<Mutation> mutations() {
            return List.of(mutation(), new Mutation("io.mandate.raft.Receiver", "receiveLate", NoSnapshot.class));
        }
    },
    RECOVERING_MEMBER_NEVER_STANDS(303, "raft.RaftCore", "mayCampaign", NotInARecovery.class, "Progress"),
    ELECTION_THAT_IGNORES_SLOW_DISKS(10, "raft.RaftCore", "waitsForDisk", AlwaysFalse.class, "Progress") {
        // Late votes count too, and the timeout is extended afterwards.
        @Override
        List<Mutation> mutations() {
            return List.of(
                    mutation(),
                    new Mutation("io.mandate.raft.Candidate", "openElectionOf", Absent.class),
                    new Mutation("io.mandate.raft.ElectionTiming", "extensionNanos", Nothing.class));
        }
    },
    PROBE_ANSWERED_AFTER_THE_FSYNC(20, "raft.Receiver", "isHeartbeat", AlwaysFalse.class, "Progress"),
    GIVEN_UP_DISK_WAITED_FOR(2_712, "server.raft.group.GroupCore", "giveUp", Nothing.class, "Progress"),

    SNAPSHOT_HEADER_NOT_CHECKED(
            2_925,
            "server.raft.snapshot.SnapshotReader",
            "requireChecksum",
            Nothing.class,
            "State Machine Safety|Leader Completeness|No Failure|S1") {
        // The log is a second record of a snapshot's index and term.
        @Override
        List<Mutation> mutations() {
            return List.of(
                    mutation(),
                    new Mutation(
                            "io.mandate.server.raft.snapshot.StartingSnapshot", "requireLogReaches", Nothing.class));
        }
    },
    DAMAGED_SNAPSHOT_PASSED_ON(
            55, "server.raft.snapshot.SnapshotReceiver", "requireWhole", Nothing.class, "No Failure|Recovery") {
        // The sender checks a snapshot too.
        @Override
        List<Mutation> mutations() {
            return List.of(mutation(), SNAPSHOT_HEADER_NOT_CHECKED.mutation());
        }
    },
    LOST_TAIL_TAKEN_FOR_A_TORN_WRITE(
            2_005,
            "server.log.LogReplay",
            "latestTailMarker",
            Absent.class,
            "Leader Completeness|State Machine Safety|Election Safety"),
    OLDER_DISK_NOT_NOTICED(35, "raft.Promises", "isBroken", AlwaysFalse.class, "Leader Completeness|Election Safety"),
    LEADER_WITH_A_HUNG_DISK_STAYS(4, "server.raft.host.StallDetector", "mustGiveWay", AlwaysFalse.class, "Progress"),
    EVENT_FOR_EACH_DELETED_KEY(177, "keyspace.state.Changes", "areFewEnough", AlwaysTrue.class, "Events Fit"),
    ANSWER_WITHOUT_A_BOUND(37, "keyspace.api.AnswerRules", "bytesMax", Unlimited.class, "Answer Fits"),
    REPLAY_WITHOUT_TRIMMING(37, "server.raft.group.KeyspaceMachine", "mustTrimFirst", AlwaysFalse.class, "Data Fit"),
    SNAPSHOT_LOADED_BESIDE_THE_OLD_DATA(14_947, "keyspace.Keyspace", "released", Itself.class, "Snapshot Fits"),
    RESTORE_WITH_A_LEAST_STEP(309, "keyspace.api.RevisionClock", "revisionAfterRestore", LeastStep.class, "E1");

    /** A seed that detected the mistake when they were last searched. A search keeps to this seed's {@link Profile}. */
    final long knownSeed;

    /** The invariants that may be the first to break, as a regular expression. */
    final String violated;

    private final String type;
    private final String method;
    private final Class<?> advice;

    PlantedStoreMistake(long knownSeed, String type, String method, Class<?> advice, String violated) {
        this.knownSeed = knownSeed;
        this.type = "io.mandate." + type;
        this.method = method;
        this.advice = advice;
        this.violated = violated;
    }

    public MutatedSimulation simulation() {
        return new MutatedSimulation(StoreSimulation.class, mutations());
    }

    List<Mutation> mutations() {
        return List.of(mutation());
    }

    Mutation mutation() {
        return new Mutation(type, method, advice);
    }

    static final class Empty {
        private Empty() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable")
        static void returned(@Advice.Return(readOnly = false) byte[] note) {
            note = new byte[0];
        }
    }

    /** The replica holds that it has applied one entry less than its snapshot contains. */
    static final class OneLess {
        private OneLess() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable")
        static void returned(@Advice.FieldValue(value = "applied", readOnly = false) Position applied) {
            applied = new Position(Math.max(0, applied.index() - 1), applied.term());
        }
    }

    static final class HeartbeatOfGroupZero {
        private HeartbeatOfGroupZero() {}

        @Advice.OnMethodEnter
        @SuppressWarnings("UnusedVariable")
        static void called(
                @Advice.Argument(value = 0, readOnly = false) int group, @Advice.Argument(1) Message message) {
            if (message instanceof Message.AppendRequest request
                    && request.entries().isEmpty()) {
                group = 0;
            }
        }
    }

    static final class Latest {
        private Latest() {}

        @Advice.OnMethodEnter
        @SuppressWarnings("UnusedVariable")
        static void called(@Advice.Argument(value = 0, readOnly = false) long appliedIndex) {
            appliedIndex = Long.MAX_VALUE;
        }
    }

    static final class AsPlanned {
        private AsPlanned() {}

        @Advice.OnMethodEnter
        @SuppressWarnings("UnusedVariable")
        static void called(
                @Advice.Argument(0) long nowNanos, @Advice.Argument(value = 1, readOnly = false) long plannedNanos) {
            plannedNanos = nowNanos;
        }
    }

    /** A lease is treated as if that had happened half a second ago. */
    static final class LongAgo {
        private LongAgo() {}

        @Advice.OnMethodEnter
        @SuppressWarnings("UnusedVariable")
        static void called(@Advice.Argument(value = 1, readOnly = false) long nowNanos) {
            nowNanos -= 500_000_000;
        }
    }

    static final class RenewedLongAgo {
        private RenewedLongAgo() {}

        @Advice.OnMethodEnter
        @SuppressWarnings("UnusedVariable")
        static void called(@Advice.Argument(value = 2, readOnly = false) long nowNanos) {
            nowNanos -= 500_000_000;
        }
    }

    static final class Absent {
        private Absent() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable")
        static void returned(
                @Advice.Return(readOnly = false, typing = Assigner.Typing.DYNAMIC) @Nullable Object found) {
            found = null;
        }
    }

    static final class NoneInARecovery {
        private NoneInARecovery() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable")
        static void returned(@Advice.FieldValue("core") RaftCore core, @Advice.Return(readOnly = false) Position last) {
            if (core.hardState().isRecovering()) {
                last = Position.ZERO;
            }
        }
    }

    static final class NotInARecovery {
        private NotInARecovery() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable")
        static void returned(@Advice.This RaftCore core, @Advice.Return(readOnly = false) boolean agrees) {
            agrees = agrees && !core.hardState().isRecovering();
        }
    }

    static final class NoSnapshot {
        private NoSnapshot() {}

        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static boolean skip(@Advice.Argument(0) Message message) {
            return message instanceof Message.SnapshotReceived;
        }
    }

    static final class Unlimited {
        private Unlimited() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable")
        static void returned(@Advice.Return(readOnly = false) long bytes) {
            bytes = Long.MAX_VALUE;
        }
    }

    static final class Itself {
        private Itself() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable")
        static void returned(@Advice.This Keyspace kept, @Advice.Return(readOnly = false) Keyspace released) {
            released = kept;
        }
    }

    /** A restore raises the revision by at least what the clock gains in three hours. */
    static final class LeastStep {
        private LeastStep() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable")
        static void returned(@Advice.Argument(0) long before, @Advice.Return(readOnly = false) long revision) {
            revision = Math.max(revision, before + 1_000_000_000);
        }
    }
}
