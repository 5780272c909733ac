package io.mandate.verify.simulation.store;

import io.mandate.raft.Message;
import io.mandate.verify.simulation.Mistakes.Nothing;
import io.mandate.verify.simulation.MutatedSimulation;
import net.bytebuddy.asm.Advice;

/** Mistakes of what surrounds the consensus core, each with the invariant that it breaks. */
enum PlantedStoreMistake {
    VOTE_FORGOTTEN_BY_A_RESTART("server.log.SegmentLog", "note", Empty.class, "Election Safety"),
    APPLIED_TWICE_AFTER_A_RESTART("server.raft.group.Applier", "restore", OneLess.class, "State Machine Safety"),
    HEARTBEATS_TAKEN_FOR_ANOTHER_GROUPS(
            "server.raft.codec.MessageCodec", "write", HeartbeatOfGroupZero.class, "No Failure"),
    READ_BEFORE_ALL_IS_APPLIED("server.raft.group.ReadBarriers", "applied", Latest.class, "S1"),
    REPEATED_REQUEST_APPLIED_AGAIN("keyspace.dedup.ClientSessions", "remember", Nothing.class, "S3"),
    SNAPSHOT_WITHOUT_LEASES("keyspace.state.StateBuilder", "addLease", Nothing.class, "S4"),
    SNAPSHOT_WITHOUT_SESSIONS("keyspace.state.StateBuilder", "addAnswer", Nothing.class, "S4"),
    SNAPSHOT_WITHOUT_MEMBERS("keyspace.state.StateBuilder", "addMember", Nothing.class, "S4"),
    EVENTS_DROPPED_WHEN_A_WATCH_IS_SLOW("server.watch.WatchHub", "unsyncAll", Nothing.class, "S5"),
    RENEWAL_WITHOUT_EFFECT("server.lease.LeaseClock", "renew", LongAgo.class, "L1"),
    SUSPENSION_OF_THE_LEADER_COUNTED("server.lease.SuspensionAwareClock", "read", AsPlanned.class, "L3"),
    LEASE_NOT_GIVEN_ITS_WHOLE_TIME_BY_THE_NEXT_LEADER("server.lease.LeaseClock", "start", LongAgo.class, "L4");

    final String violated;
    private final String type;
    private final String method;
    private final Class<?> advice;

    PlantedStoreMistake(String type, String method, Class<?> advice, String violated) {
        this.type = "io.mandate." + type;
        this.method = method;
        this.advice = advice;
        this.violated = violated;
    }

    MutatedSimulation simulation() {
        return new MutatedSimulation(StoreSimulation.class, type, method, advice);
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
        static void returned(@Advice.FieldValue(value = "appliedIndex", readOnly = false) long appliedIndex) {
            appliedIndex = Math.max(0, appliedIndex - 1);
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
}
