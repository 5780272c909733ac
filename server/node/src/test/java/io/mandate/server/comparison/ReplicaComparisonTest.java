package io.mandate.server.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Alarm;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Comparison;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import io.mandate.server.raft.Replica;
import io.mandate.server.raft.ReplicaStatus;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.StateMachineListener;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Three replicas on one log, of which the first leads. They differ by the TTL of a lease. */
class ReplicaComparisonTest {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<Command> log = new ArrayList<>();
    private final List<Long> stopped = new ArrayList<>();
    private final List<Member> members = Stream.of(1, 2, 3).map(Member::new).toList();
    private int proposalsToFail;

    private final class Member implements Replica {
        final long id;
        final Keyspace keyspace = new Keyspace(KeyspaceLimits.DEFAULT);
        final List<StateMachineListener> listeners = new ArrayList<>();
        final ReplicaComparison comparison;

        Member(long id) {
            this.id = id;
            this.comparison = new ReplicaComparison(0, this, tasks::add, reason -> stopped.add(id));
        }

        void apply(Request request) {
            keyspace.apply(log.size(), 1, request);
            if (request.command() instanceof Comparison step) {
                listeners.forEach(listener -> listener.compared(step, keyspace::capture));
            }
        }

        @Override
        public CompletableFuture<Outcome> propose(Request request, int bytes) {
            if (proposalsToFail-- > 0) {
                return CompletableFuture.failedFuture(ReplicationException.notLeader());
            }
            log.add(request.command());
            members.forEach(member -> member.apply(request));
            return CompletableFuture.completedFuture(new Outcome.Done(1));
        }

        @Override
        public List<Long> voters() {
            return List.of(1L, 2L, 3L);
        }

        @Override
        public void addListener(StateMachineListener listener) {
            listeners.add(listener);
        }

        @Override
        public Keyspace keyspace() {
            return keyspace;
        }

        @Override
        public ReplicaStatus status() {
            return new ReplicaStatus(7, id, 1, 1, log.size(), log.size(), 0);
        }

        @Override
        public long term() {
            return 1;
        }

        @Override
        public CompletableFuture<Void> readBarrier() {
            throw new AssertionError();
        }

        @Override
        public CompletableFuture<Long> proveLeadership() {
            throw new AssertionError();
        }

        @Override
        public CompletableFuture<byte[]> callLeader(LeaderCall kind, byte[] request) {
            throw new AssertionError();
        }

        @Override
        public void handleCalls(LeaderCall kind, LeaderCallHandler handler) {
            throw new AssertionError();
        }

        @Override
        public CompletableFuture<KeyspaceSnapshot> snapshot() {
            throw new AssertionError();
        }

        @Override
        public CompletableFuture<Void> moveLeader(long memberId) {
            throw new AssertionError();
        }
    }

    private void grant(long... ttlOfEachMember) {
        for (int i = 0; i < ttlOfEachMember.length; i++) {
            members.get(i).apply(Request.of(new Command.LeaseGrant(9, ttlOfEachMember[i])));
        }
    }

    private void start(int count) {
        members.stream().limit(count).forEach(member -> member.comparison.start());
        runTasks();
    }

    private void tick(int times) {
        for (int i = 0; i < times; i++) {
            members.forEach(member -> member.comparison.tick());
            runTasks();
        }
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    private List<Alarm> alarms() {
        return members.get(1).keyspace.alarms();
    }

    @Test
    void equalReplicasRaiseNothing() {
        grant(5, 5, 5);
        start(3);
        assertThat(log).filteredOn(Comparison.Report.class::isInstance).hasSizeGreaterThanOrEqualTo(3);
        assertThat(alarms()).isEmpty();
        assertThat(stopped).isEmpty();
    }

    @Test
    void aLeaderThatDiffersStopsAndTheOthersStillWrite() {
        grant(4, 5, 5);
        start(3);
        assertThat(stopped).containsExactly(1L);
        assertThat(alarms()).containsExactly(new Alarm(1, Alarm.Kind.DIVERGED));
        Request write = Request.of(new Command.LeaseGrant(10, 1));
        assertThat(members.get(1).keyspace.apply(99, 1, write).outcome()).isInstanceOf(Outcome.Granted.class);
    }

    @Test
    void aDifferenceThatArisesLaterIsFoundByTheNextPeriodicComparison() {
        start(3);
        grant(5, 5, 4);
        tick(ReplicaComparison.INTERVAL_TICKS - 1);
        assertThat(stopped).isEmpty();
        tick(1);
        assertThat(stopped).containsExactly(3L);
    }

    @Test
    void withoutAMajorityNobodyStopsAndWritesAreRefused() {
        grant(3, 4, 5);
        start(3);
        assertThat(stopped).isEmpty();
        assertThat(alarms()).hasSize(3).allMatch(alarm -> alarm.kind() == Alarm.Kind.CORRUPT);
    }

    @Test
    void twoThatDifferWaitAMinuteForTheThird() {
        grant(4, 5, 5);
        start(2);
        tick(ReplicaComparison.DISPUTE_TICKS - 1);
        assertThat(alarms()).isEmpty();
        tick(1);
        assertThat(alarms()).containsExactly(new Alarm(1, Alarm.Kind.CORRUPT), new Alarm(2, Alarm.Kind.CORRUPT));
    }

    @Test
    void aThirdThatStartsMeanwhileSettlesTheDispute() {
        grant(4, 5, 5);
        start(2);
        members.get(2).comparison.start();
        tick(2 * ReplicaComparison.DISPUTE_TICKS);
        assertThat(stopped).containsExactly(1L);
        assertThat(alarms()).containsExactly(new Alarm(1, Alarm.Kind.DIVERGED));
    }

    @Test
    void failedProposalsAreRepeated() {
        grant(5, 4, 5);
        proposalsToFail = 3;
        start(3);
        assertThat(log).isEmpty();
        members.get(0).comparison.tick();
        proposalsToFail = 2;
        runTasks();
        tick(1);
        assertThat(stopped).containsExactly(2L);
    }
}
