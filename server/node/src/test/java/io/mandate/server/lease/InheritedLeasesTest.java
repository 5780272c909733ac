package io.mandate.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import org.junit.jupiter.api.Test;

/** Under a new leader, a closed connection ends a lease early only if that leader has granted it. */
class InheritedLeasesTest {
    private static final long TTL_MILLIS = 2_000;
    private static final long GRACE_MILLIS = 150;
    private static final long STEP_MILLIS = 10;

    private long nowMillis;
    private final FakeReplica replica = new FakeReplica();
    private final LeaseKeeper keeper = new LeaseKeeper(replica, () -> nowMillis * 1_000_000);

    @Test
    void aNewLeaseEndsAfterItsGraceInAStoreThatHasSeenWrites() {
        for (int i = 0; i < 10; i++) {
            replica.apply(new TxnOperation.Put(Bytes.utf8("key"), Bytes.EMPTY, 0, false, false, false));
        }
        replica.gainLeadership(2);
        step();
        replica.grant(1, TTL_MILLIS);

        assertThat(millisFromDisconnectToEnd(1)).isBetween(GRACE_MILLIS, 2 * GRACE_MILLIS);
    }

    @Test
    void aLeaseIsNewEvenIfItIsGrantedBeforeTheKeeperLearnsThatItLeads() {
        replica.gainLeadership(2);
        replica.grant(1, TTL_MILLIS);

        assertThat(millisFromDisconnectToEnd(1)).isBetween(GRACE_MILLIS, 2 * GRACE_MILLIS);
    }

    /** A store has more grants than log entries after a batch of grants, and after a restore. */
    @Test
    void anOldLeaseKeepsItsTtlInAStoreWithMoreGrantsThanLogEntries() {
        for (int id = 1; id <= 3; id++) {
            replica.apply(1, 1, Request.of(new Command.LeaseGrant(id, TTL_MILLIS)));
        }
        replica.gainLeadership(2);

        assertThat(millisFromDisconnectToEnd(3)).isGreaterThan(TTL_MILLIS - GRACE_MILLIS);
    }

    @Test
    void aLeaseIsOldWhenItsLeaderLeadsAgain() {
        replica.gainLeadership(2);
        replica.grant(1, TTL_MILLIS);
        replica.loseLeadership();
        replica.gainLeadership(4);

        assertThat(millisFromDisconnectToEnd(1)).isGreaterThan(TTL_MILLIS - GRACE_MILLIS);
    }

    private long millisFromDisconnectToEnd(long leaseId) {
        var renewal = keeper.renewOn(leaseId, 1);
        step();
        step();
        assertThat(renewal).isCompletedWithValue(new LeaseTime(TTL_MILLIS, TTL_MILLIS));
        long closedMillis = nowMillis;
        keeper.disconnected(leaseId, 1, GRACE_MILLIS);
        while (replica.keyspace.lease(leaseId).isPresent() && nowMillis < 2 * TTL_MILLIS) {
            step();
        }
        assertThat(replica.keyspace.lease(leaseId)).isEmpty();
        return nowMillis - closedMillis;
    }

    private void step() {
        nowMillis += STEP_MILLIS;
        keeper.runOnce();
        keeper.sleepNanos();
        replica.proveAll();
        while (!replica.proposals.isEmpty()) {
            replica.applyProposal();
        }
    }
}
