package io.mandate.server.etcd;

import static io.mandate.server.Eventually.eventually;
import static io.mandate.server.etcd.EtcdApiFixture.operation;
import static io.mandate.server.etcd.EtcdApiFixture.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.etcdapi.LeaseGrantRequest;
import io.mandate.etcdapi.TxnRequest;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.keyspace.snapshot.KeyspaceSnapshot;
import io.mandate.server.memory.MemoryBudget;
import org.junit.jupiter.api.Test;

/** All that the keyspace holds stays within the data's share of the heap, whatever quota is configured. */
class QuotaTest {

    private static final String NO_SPACE = "database space exceeded";
    private static final int SHARE_BYTES = 32_000;

    private static EtcdApiFixture smallNode() {
        return EtcdApiFixture.withMemory(MemoryBudget.ofHeap(2 * SHARE_BYTES));
    }

    @Test
    void aQuotaAboveTheShareIsLowered() {
        try (EtcdApiFixture api = smallNode()) {
            assertThat(api.api.groupQuotaBytes()).isEqualTo(SHARE_BYTES);
        }
    }

    @Test
    void theLimitThatAlertsSeeIsReachedWhenTheHeapIsFullBeforeTheQuota() {
        try (EtcdApiFixture api = smallNode()) {
            assertThat(api.api.quota(0).limitBytes()).isEqualTo(SHARE_BYTES);
            api.kv().put(put("a", "x".repeat(SHARE_BYTES / 3)));
            LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(600).build();
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 1_000; i++) {
                            api.lease().leaseGrant(grant);
                        }
                    })
                    .hasMessageContaining(NO_SPACE);
            long limitBytes = api.api.quota(0).limitBytes();
            assertThat(api.replica.keyspace().sizeBytes()).isBetween(limitBytes * 95 / 100, limitBytes);
        }
    }

    @Test
    void leasesCount() {
        try (EtcdApiFixture api = smallNode()) {
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 1_000; i++) {
                            api.lease()
                                    .leaseGrant(LeaseGrantRequest.newBuilder()
                                            .setTTL(600)
                                            .build());
                        }
                    })
                    .hasMessageContaining(NO_SPACE);
        }
    }

    @Test
    void aPutThatKeepsItsValueCountsWithThatValue() {
        try (EtcdApiFixture api = smallNode()) {
            api.kv().put(put("a", "x".repeat(10_000)));
            api.kv().put(put("b", "x".repeat(10_000)));
            TxnRequest.Builder touch = TxnRequest.newBuilder();
            for (String key : new String[] {"a", "b"}) {
                touch.addSuccess(
                        operation(put(key, "").toBuilder().setIgnoreValue(true).build()));
            }

            assertThatThrownBy(() -> api.kv().txn(touch.build())).hasMessageContaining(NO_SPACE);
        }
    }

    @Test
    void aMemberRaisesTheAlarmWhenWritesOfLargerMembersExceedItsShare() {
        try (EtcdApiFixture api = smallNode()) {
            api.replica.propose(Request.of(new TxnOperation.Put(
                    Bytes.utf8("a"), Bytes.utf8("x".repeat(SHARE_BYTES)), 0, false, false, false)));

            eventually("the alarm", () -> !api.replica.keyspace().alarms().isEmpty());
        }
    }

    @Test
    void historyThatOnlyAPinKeepsRaisesNoAlarmButDataDo() {
        try (EtcdApiFixture api = smallNode();
                KeyspaceSnapshot backup = api.replica.snapshot().join()) {
            for (int i = 0; i < 40; i++) {
                long revision =
                        api.kv().put(put("a", "x".repeat(1_000))).getHeader().getRevision();
                api.replica.propose(Request.of(new Command.Compact(revision))).join();
            }
            assertThat(api.replica.keyspace().sizeBytes()).isGreaterThan(SHARE_BYTES);
            assertThat(backup.nextChunk()).isPresent();
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 40; i++) {
                            api.kv().put(put("b" + i, "x".repeat(1_000)));
                        }
                    })
                    .hasMessageContaining(NO_SPACE);
        }
    }

    @Test
    void aLargeKeyCountsTwice() {
        int shareBytes = 4 << 20;
        try (EtcdApiFixture api = EtcdApiFixture.withMemory(MemoryBudget.ofHeap(2L * shareBytes))) {
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 1_000; i++) {
                            api.kv().put(put(i + "k".repeat(Bytes.PIECE_BYTES), ""));
                        }
                    })
                    .hasMessageContaining(NO_SPACE);
            assertThat(api.replica.keyspace().sizeBytes()).isBetween(shareBytes * 45L / 100, shareBytes * 55L / 100);
        }
    }
}
