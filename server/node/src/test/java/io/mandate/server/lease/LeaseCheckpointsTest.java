package io.mandate.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.RestorePlan;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import io.mandate.keyspace.snapshot.KeyspaceSnapshotReader;
import io.mandate.server.lease.FakeReplica.HeldProposal;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.ReplicationException.Kind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The remaining time of a lease survives changes of the leader, and no lease ends early because of that. */
class LeaseCheckpointsTest {
    private static final long MILLI = 1_000_000;

    /** A group whose one keeper stands for each leader in turn: it forgets everything when it loses leadership. */
    private static final class Group {
        final FakeReplica replica = new FakeReplica();
        long nowMillis;
        final LeaseKeeper keeper = new LeaseKeeper(replica, () -> nowMillis * MILLI);

        Group() {
            replica.gainLeadership(1);
            run();
        }

        void run() {
            keeper.runOnce();
            keeper.sleepNanos();
        }

        void settle() {
            run();
            while (!replica.proofs.isEmpty() || !replica.proposals.isEmpty()) {
                replica.proveAll();
                while (!replica.proposals.isEmpty()) {
                    replica.applyProposal();
                }
                run();
            }
        }

        void elapse(long millis) {
            for (long i = 0; i < millis; i += 50) {
                nowMillis += 50;
                settle();
            }
        }

        void changeLeader() {
            replica.loseLeadership();
            run();
            replica.gainLeadership(replica.term + 1);
            run();
        }

        void grant(long leaseId, long ttlMillis) {
            replica.grant(leaseId, ttlMillis);
            run();
        }

        void renew(long leaseId) {
            CompletableFuture<LeaseTime> renewal = keeper.renew(leaseId);
            settle();
            assertThat(renewal).isCompletedWithValueMatching(time -> !time.isNotFound());
        }

        long remainingMillis(long leaseId) {
            CompletableFuture<LeaseTime> time = keeper.timeToLive(leaseId);
            settle();
            return time.getNow(LeaseTime.NOT_FOUND).remainingMillis();
        }

        boolean has(long leaseId) {
            return replica.keyspace.lease(leaseId).isPresent();
        }
    }

    private final Group group = new Group();

    @Test
    void aLeaseEndsAlthoughNoLeaderLastsForItsTtl() {
        group.grant(1, 30_000);
        group.renew(1);
        int changes = 0;
        while (group.has(1) && changes < 100) {
            group.elapse(2_500);
            group.changeLeader();
            changes++;
        }
        assertThat(group.nowMillis).isBetween(30_000L, 30_000L + 2_500 + changes * 1_000L);
        assertThat(changes).isLessThan(20);
    }

    @Test
    void aChangeOfLeaderAddsAtMostASecond() {
        group.grant(1, 3_600_000);
        group.elapse(20_950);
        group.changeLeader();
        assertThat(group.remainingMillis(1)).isBetween(3_579_050L, 3_580_050L);
    }

    @Test
    void aRenewedLeaseIsIdleAfterHalfItsTtlOrAMinute() {
        group.grant(1, 20_000);
        group.grant(2, 3_600_000);
        group.renew(1);
        group.renew(2);
        group.elapse(11_000);
        assertThat(group.replica.keyspace.lease(1).orElseThrow().hasEnd()).isTrue();
        assertThat(group.replica.keyspace.lease(2).orElseThrow().hasEnd()).isFalse();
        group.elapse(50_000);
        group.changeLeader();
        assertThat(group.remainingMillis(2)).isBetween(3_539_000L, 3_540_000L);
    }

    @Test
    void aRenewalWaitsUntilTheReplicatedEndIsGone() {
        group.grant(1, 10_000);
        group.elapse(8_000);
        CompletableFuture<LeaseTime> renewal = group.keeper.renew(1);
        group.run();
        group.replica.proveAll();
        group.run();
        assertThat(renewal).isNotDone();
        group.settle();
        assertThat(renewal).isCompletedWithValue(new LeaseTime(10_000, 10_000));
        group.changeLeader();
        assertThat(group.remainingMillis(1)).isEqualTo(10_000);
    }

    @Test
    void aLeaseInUseWritesNothingAfterItsFirstRenewal() {
        group.grant(1, 9_000);
        group.elapse(3_000);
        group.renew(1);
        long index = group.replica.keyspace.appliedIndex();
        for (int i = 0; i < 20; i++) {
            group.elapse(3_000);
            group.renew(1);
        }
        assertThat(group.replica.keyspace.appliedIndex()).isEqualTo(index);
    }

    @Test
    void nothingIsWrittenForShortLeases() {
        group.grant(1, LeaseClock.CHECKPOINTED_TTL_MILLIS_MIN - 1);
        group.elapse(3_000);
        assertThat(group.replica.keyspace.appliedIndex()).isEqualTo(1);
    }

    @Test
    void moreLeasesThanOneCommandHoldsAreCheckpointedTogether() {
        int count = 2 * LeaseCheckpoints.LEASES_MAX + 1;
        for (int id = 1; id <= count; id++) {
            group.replica.grant(id, 60_000);
        }
        group.elapse(1_000);
        assertThat(group.replica.keyspace.leases()).hasSize(count).allMatch(lease -> lease.hasEnd());
    }

    @Test
    void aSnapshotKeepsTheEndsAndARestoreForgetsThem() {
        group.grant(1, 60_000);
        group.elapse(5_000);
        Keyspace keyspace = group.replica.keyspace;
        KeyspaceSnapshotReader reader = new KeyspaceSnapshotReader(KeyspaceLimits.DEFAULT);
        try (KeyspaceSnapshot snapshot = keyspace.capture()) {
            for (Optional<byte[]> chunk = snapshot.nextChunk(); chunk.isPresent(); chunk = snapshot.nextChunk()) {
                reader.accept(ByteBuffer.wrap(chunk.get()));
            }
        }
        Keyspace loaded = Keyspace.restore(reader);
        assertThat(loaded.leaseClockNanos()).isEqualTo(5_000 * MILLI);
        assertThat(loaded.lease(1).orElseThrow().endNanos()).isEqualTo(60_000 * MILLI);

        group.replica.apply(RestorePlan.SAFE);
        assertThat(keyspace.lease(1).orElseThrow().hasEnd()).isFalse();
    }

    /** Proposals are slow, fail, and are applied late and out of order; leaders change at any moment. */
    @Test
    void noLeaseEndsBeforeItsHolderExpectsItAndEachEndsAtLast() {
        for (long seed = 0; seed < 150; seed++) {
            Random random = new Random(seed);
            Group faulty = new Group();
            long[] reliedUntilMillis = new long[4];
            List<HeldProposal> timedOut = new ArrayList<>();
            for (int id = 1; id < reliedUntilMillis.length; id++) {
                reliedUntilMillis[id] = 4_000 + 1_000L * id;
                faulty.grant(id, reliedUntilMillis[id]);
            }
            for (int step = 0; step < 600; step++) {
                faulty.nowMillis += 50;
                act(faulty, random, reliedUntilMillis, timedOut);
                faulty.run();
                for (int id = 1; id < reliedUntilMillis.length; id++) {
                    if (!faulty.has(id)) {
                        assertThat(faulty.nowMillis)
                                .as("seed %d, lease %d", seed, id)
                                .isGreaterThanOrEqualTo(reliedUntilMillis[id]);
                    }
                }
            }
            for (int change = 0; change < 8; change++) {
                faulty.elapse(2_200);
                faulty.changeLeader();
            }
            assertThat(faulty.replica.keyspace.leases()).as("seed %d", seed).isEmpty();
        }
    }

    private static void act(Group group, Random random, long[] reliedUntilMillis, List<HeldProposal> timedOut) {
        FakeReplica replica = group.replica;
        if (random.nextInt(15) == 0) {
            int id = 1 + random.nextInt(reliedUntilMillis.length - 1);
            long sentMillis = group.nowMillis;
            group.keeper
                    .renew(id)
                    .thenAccept(time -> reliedUntilMillis[id] =
                            Math.max(reliedUntilMillis[id], time.isNotFound() ? 0 : sentMillis + time.grantedMillis()));
        }
        if (random.nextBoolean()) {
            replica.proveAll();
        }
        if (!replica.proposals.isEmpty() && random.nextInt(5) == 0) {
            if (random.nextInt(4) == 0) {
                HeldProposal late = replica.proposals.remove();
                late.outcome().completeExceptionally(new ReplicationException(Kind.TIMED_OUT, "planted by the test"));
                timedOut.add(late);
            } else {
                replica.applyProposal();
            }
        }
        if (!timedOut.isEmpty() && random.nextInt(20) == 0) {
            replica.apply(
                    replica.term,
                    timedOut.remove(random.nextInt(timedOut.size())).request());
        }
        if (random.nextInt(80) == 0) {
            group.changeLeader();
        }
    }
}
