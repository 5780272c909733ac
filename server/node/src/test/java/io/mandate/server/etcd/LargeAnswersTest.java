package io.mandate.server.etcd;

import static io.mandate.server.Eventually.eventually;
import static io.mandate.server.etcd.EtcdApiFixture.bytes;
import static io.mandate.server.etcd.EtcdApiFixture.operation;
import static io.mandate.server.etcd.EtcdApiFixture.put;
import static io.mandate.server.etcd.EtcdApiFixture.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.StatusRuntimeException;
import io.mandate.etcdapi.AuthRoleAddRequest;
import io.mandate.etcdapi.AuthRoleDeleteRequest;
import io.mandate.etcdapi.DeleteRangeRequest;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.TxnRequest;
import io.mandate.etcdapi.WatchCreateRequest;
import io.mandate.etcdapi.WatchGrpc;
import io.mandate.etcdapi.WatchResponse;
import io.mandate.keyspace.api.Applied;
import io.mandate.keyspace.api.AuthChange;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.Permission;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.server.LoggedLines;
import io.mandate.server.memory.AnswerLimits;
import io.mandate.server.memory.MemoryBudget;
import io.mandate.server.meter.Refusals;
import io.mandate.server.raft.ReplicationException;
import java.util.List;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Answers above the bound of a node with a heap of 64 MB, and below it. */
class LargeAnswersTest {
    private static final MemoryBudget MEMORY = MemoryBudget.ofHeap(64L << 20);
    private static final long BOUND =
            AnswerLimits.of(MEMORY, 1, EtcdApiFixture.REQUEST_BYTES_MAX).readBytesMax();
    private static final Bytes VALUE = Bytes.owning(new byte[(int) BOUND / 10]);
    private static final RangeRequest ALL = range("k", "l");
    private static final DeleteRangeRequest DELETE_ALL = DeleteRangeRequest.newBuilder()
            .setKey(bytes("k"))
            .setRangeEnd(bytes("l"))
            .build();

    private final EtcdApiFixture api = EtcdApiFixture.withMemory(MEMORY);

    LargeAnswersTest() {
        for (int number = 0; number < 10; number++) {
            apply(TxnOperation.Put.of(Bytes.utf8("k" + number), VALUE));
        }
    }

    @AfterEach
    void close() {
        api.close();
    }

    private void apply(Command command) {
        api.replica.apply(Request.of(command));
    }

    private static void assertExhausted(ThrowingCallable call, String... parts) {
        assertThatThrownBy(call)
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessageStartingWith("RESOURCE_EXHAUSTED")
                .hasMessageContainingAll(parts);
    }

    @Test
    void aTransactionThatReadsTheStoreSeveralTimesIsRefusedWithTheBoundAndTheRemedy() {
        for (int number = 10; number < 40; number++) {
            apply(TxnOperation.Put.of(Bytes.utf8("k" + number), VALUE));
        }
        TxnRequest.Builder again = TxnRequest.newBuilder();
        for (int i = 0; i < EtcdApiFixture.OPERATIONS_MAX; i++) {
            again.addSuccess(operation(ALL));
        }

        assertExhausted(() -> api.kv().txn(again.build()), "would be larger than 53687088 bytes", "read in pages");
        assertRefusals("too_large", 1);
        assertThat(api.replica.keyspace().pins()).isEmpty();
    }

    private void assertRefusals(String reason, int count) {
        assertThat(api.metrics.text()).containsPattern("reason=\"" + reason + "\"} " + count + "\\b");
    }

    private void putSmallKeys(int count) {
        for (int number = 0; number < count; number++) {
            apply(TxnOperation.Put.of(Bytes.utf8("k-" + number), Bytes.EMPTY));
        }
    }

    @Test
    void aCallerInTheJvmGetsNoMoreObjectsThanTheHeapHasRoomFor() throws Exception {
        putSmallKeys(53_000);
        WatchClient watcher = new WatchClient(WatchGrpc.newStub(api.channel))
                .created(WatchClient.watching("k").setRangeEnd(bytes("l")));

        assertExhausted(() -> api.kv().range(ALL), "52428 entries", "use the client port");
        long revision = api.kv().deleteRange(DELETE_ALL).getHeader().getRevision();

        WatchResponse end = watcher.next();
        assertThat(end.getCanceled()).isTrue();
        assertThat(end.getCompactRevision()).isEqualTo(revision + 1);
        assertThat(end.getCancelReason()).contains("ResourceExhausted", "52428 entries");
        eventually("both refusals", api.metrics::text, text -> text.contains("{reason=\"too_large\"} 2"));
    }

    @Test
    void theRoomOfAnAnswerIsFreedWhenItsCallEnds() {
        RangeRequest nearlyAll = ALL.toBuilder().setLimit(9).build();
        TxnRequest write = TxnRequest.newBuilder()
                .addSuccess(operation(put("a", "1")))
                .addSuccess(operation(nearlyAll))
                .build();
        for (int round = 0; round < 10; round++) {
            assertThat(api.kv().range(nearlyAll).getKvsCount()).isEqualTo(9);
            assertThat(api.kv().txn(write).getResponses(1).getResponseRange().getKvsCount())
                    .isEqualTo(9);
        }
        assertThat(api.kv().range(range("a")).getKvs(0).getVersion()).isEqualTo(10);
    }

    @Test
    void aWriteAboveTheBoundHasNoEffectAndSucceedsWithoutItsAnswer() {
        assertExhausted(
                () -> api.kv()
                        .deleteRange(DELETE_ALL.toBuilder().setPrevKv(true).build()),
                BOUND + " bytes",
                "not applied",
                "leave out prev_kv");
        assertRefusals("too_large", 1);

        assertThat(api.kv().deleteRange(DELETE_ALL).getDeleted()).isEqualTo(10);
    }

    @Test
    void aWatcherGetsEventsAboveTheBound() throws Exception {
        WatchCreateRequest.Builder keys = WatchClient.watching("k").setRangeEnd(bytes("l"));
        WatchClient plain = new WatchClient(WatchGrpc.newStub(api.channel)).created(keys);
        WatchClient withValues = new WatchClient(WatchGrpc.newStub(api.channel))
                .created(keys.clone().setPrevKv(true));

        api.kv().deleteRange(DELETE_ALL);

        assertThat(plain.next().getEventsCount()).isEqualTo(10);
        assertThat(withValues.next().getEventsList())
                .hasSize(10)
                .allMatch(event -> event.getPrevKv().getValue().size() == VALUE.size());
    }

    @Test
    void aWatcherGetsAChangeWhoseEventsWereOmitted() throws Exception {
        WatchClient watcher = new WatchClient(WatchGrpc.newStub(api.channel))
                .created(WatchClient.watching("m").setRangeEnd(bytes("n")));
        List<TxnOperation> puts = IntStream.rangeClosed(0, Applied.EVENTS_MAX)
                .<TxnOperation>mapToObj(number -> TxnOperation.Put.of(Bytes.utf8("m" + number), Bytes.EMPTY))
                .toList();

        apply(new TxnOperation.Txn(List.of(), puts, List.of()));

        assertThat(watcher.next().getEventsCount()).isEqualTo(puts.size());
    }

    @Test
    void aWriteBeyondTheLimitOfWaitingOnesIsCountedAndLogged() {
        api.replica.failWith(ReplicationException.Kind.TOO_MANY_REQUESTS);

        try (LoggedLines log = LoggedLines.of(Refusals.class)) {
            assertThatThrownBy(() -> api.kv().put(put("a", "1"))).hasMessageContaining("too many requests");
            assertThat(log.all()).singleElement().asString().startsWith("WARN client-refused reason=too_many_requests");
        }
        assertRefusals("too_many_requests", 1);
    }

    @Test
    void whatTheQuotaDoesNotCountCannotFillTheHeap() {
        apply(AuthChange.of(AuthChange.Kind.ADD_ROLE, "", "role"));
        for (int number = 0; api.replica.keyspace().heapBytes() < MEMORY.heapBytes() && number < 100; number++) {
            KeyRange keys = KeyRange.single(Bytes.utf8(number + "k".repeat(VALUE.size())));
            apply(new AuthChange(AuthChange.Kind.GRANT_PERMISSION, "", "role", null, new Permission(keys, true, true)));
        }

        assertExhausted(
                () -> api.auth()
                        .roleAdd(AuthRoleAddRequest.newBuilder().setName("more").build()),
                "space exceeded");
        assertExhausted(() -> api.kv().put(put("a", "1")), "space exceeded");
        assertRefusals("no_space", 2);
        api.auth().roleDelete(AuthRoleDeleteRequest.newBuilder().setRole("role").build());
        assertThat(api.kv().deleteRange(DELETE_ALL).getDeleted()).isEqualTo(10);
    }

    @Test
    void aStoreThatWasFullOfKeysWithoutValuesIsWritableAfterOneDeleteAndOneCompaction() {
        try (EtcdApiFixture full = new EtcdApiFixture(10_000)) {
            for (int number = 0; number < 100; number++) {
                full.replica.apply(Request.of(TxnOperation.Put.of(Bytes.utf8("k" + number), Bytes.EMPTY)));
            }

            long revision = full.kv().deleteRange(DELETE_ALL).getHeader().getRevision();
            full.replica.apply(Request.of(new Command.Compact(revision)));
            full.replica.trim();

            assertThat(full.kv().put(put("a", "1")).getHeader().getRevision()).isEqualTo(revision + 1);
        }
    }
}
