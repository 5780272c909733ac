package io.mandate.server.etcd;

import static io.mandate.server.etcd.EtcdApiFixture.assertRefused;
import static io.mandate.server.etcd.EtcdApiFixture.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.mandate.etcdapi.RangeRequest;
import io.mandate.etcdapi.RangeResponse;
import io.mandate.etcdapi.RangeStreamResponse;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.server.memory.MemoryBudget;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RangeStreamTest {
    private static final RangeRequest ALL = range("k", "l");
    private static final int LARGE_BYTES = 1 << 20;

    @AutoClose
    private final EtcdApiFixture api = EtcdApiFixture.withMemory(MemoryBudget.ofHeap(64L << 20));

    private void putKeys(int count, int valueBytes) {
        Bytes value = Bytes.owning(new byte[valueBytes]);
        for (int number = 0; number < count; number++) {
            api.replica.apply(Request.of(TxnOperation.Put.of(Bytes.utf8("k" + number), value)));
        }
    }

    private static RangeResponse merged(Iterator<RangeStreamResponse> parts) {
        RangeResponse.Builder whole = RangeResponse.newBuilder();
        parts.forEachRemaining(part -> {
            assertThat(whole.hasHeader() || whole.getMore() || whole.getCount() != 0)
                    .as("a part before the last has more than keys")
                    .isFalse();
            whole.mergeFrom(part.getRangeResponse());
        });
        return whole.build();
    }

    @Test
    void theMergedPartsAreTheAnswerOfRange() {
        putKeys(1_000, 10);
        for (RangeRequest request : List.of(
                ALL,
                range("k7"),
                range("absent"),
                range("l", "k"),
                range("\0", "\0"),
                ALL.toBuilder().setLimit(-1).build(),
                ALL.toBuilder().setLimit(1).build(),
                ALL.toBuilder().setLimit(300).build(),
                ALL.toBuilder().setLimit(1_000).build(),
                ALL.toBuilder().setRevision(500).setSerializable(true).build(),
                ALL.toBuilder()
                        .setKeysOnly(true)
                        .setSortOrder(RangeRequest.SortOrder.ASCEND)
                        .build(),
                ALL.toBuilder().setCountOnly(true).setLimit(5).build())) {
            assertThat(merged(api.kv().rangeStream(request)))
                    .as("%s", request)
                    .isEqualTo(api.kv().range(request));
        }
    }

    @Test
    void aRangeAboveTheBoundOfAnAnswerIsSentAsItWasAtTheStart() {
        putKeys(10, LARGE_BYTES);
        Iterator<RangeStreamResponse> parts = api.kv().rangeStream(ALL);
        assertThat(parts.hasNext()).isTrue();

        putKeys(20, 1);

        assertThat(merged(parts).getKvsList().stream().map(kv -> kv.getValue().size()))
                .hasSize(10)
                .containsOnly(LARGE_BYTES);
    }

    @Test
    void aCompactionEndsTheStreamOfASlowClient() {
        putKeys(10, LARGE_BYTES);
        Iterator<RangeStreamResponse> parts = api.kv().rangeStream(ALL);
        assertThat(parts.hasNext()).isTrue();

        putKeys(1, 1);
        api.replica.apply(Request.of(new Command.Compact(12)));

        assertThatThrownBy(() -> merged(parts)).hasMessageContaining("has been compacted");
    }

    @Test
    void otherOrdersAndFiltersAreRefused() {
        assertRefused(
                api.kv()
                        .rangeStream(ALL.toBuilder()
                                .setSortOrder(RangeRequest.SortOrder.DESCEND)
                                .build())::next,
                Status.Code.UNIMPLEMENTED,
                "RangeStream does not support custom sort orders");
        assertRefused(
                api.kv().rangeStream(ALL.toBuilder().setMinModRevision(1).build())::next,
                Status.Code.UNIMPLEMENTED,
                "RangeStream does not support revision filters");
        assertThatThrownBy(api.kv().rangeStream(range(""))::next).hasMessageContaining("key is not provided");
    }
}
