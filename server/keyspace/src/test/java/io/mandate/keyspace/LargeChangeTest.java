package io.mandate.keyspace;

import static io.mandate.keyspace.Store.all;
import static io.mandate.keyspace.Store.bytes;
import static io.mandate.keyspace.Store.delete;
import static io.mandate.keyspace.Store.get;
import static io.mandate.keyspace.Store.key;
import static io.mandate.keyspace.Store.put;
import static io.mandate.keyspace.Store.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.keyspace.api.AnswerRules;
import io.mandate.keyspace.api.Applied;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Event;
import io.mandate.keyspace.api.HistoryPage;
import io.mandate.keyspace.api.HistoryQuery;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.KeyValue;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Outcome.Refused.Reason;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Changes of more keys than are reported as events. */
class LargeChangeTest {
    private static final int KEYS = Applied.EVENTS_MAX + 1;
    private static final TxnOperation.DeleteRange DELETE_KEYS = new TxnOperation.DeleteRange(range("k", "l"), false);

    private final Store store = new Store();
    private final List<Bytes> keys = IntStream.range(0, KEYS)
            .mapToObj(number -> bytes("k" + (100_000 + number)))
            .toList();

    LargeChangeTest() {
        store.grant(7);
        store.must(all(put("a", "1"), put("z", "2")));
        store.must(all(keys.stream().map(key -> put(key.toString(), "v", 7)).toArray(TxnOperation[]::new)));
    }

    static Stream<Command> deletes() {
        return Stream.of(
                DELETE_KEYS,
                all(all(DELETE_KEYS)),
                new Command.LeaseRevoke(7),
                new Command.LeaseExpire(1, List.of(new Command.Expiry(7, 1))));
    }

    @ParameterizedTest
    @MethodSource("deletes")
    void theyAreInHistoryInKeyOrderAndNeedNoMoreHeapThanWasCounted(Command delete) {
        long heapBytes = store.keyspace.heapBytes();

        Applied applied = store.must(delete);

        assertThat(applied.events()).isEmpty();
        assertThat(applied.omitted()).isEqualTo(new Applied.Omitted(0));
        assertThat(store.eventsFrom(4).stream()
                        .map(event -> event.keyValue().key())
                        .toList())
                .isEqualTo(keys);
        assertThat(store.everything()).extracting(KeyValue::key).containsExactly(bytes("a"), bytes("z"));
        assertThat(store.keyspace.keysOf(7)).isEmpty();
        assertThat(store.keyspace.heapBytes()).isLessThanOrEqualTo(heapBytes);
    }

    @Test
    void aRefusalAfterOneRestoresKeysLeasesAndSizes() {
        List<Long> sizes = sizes();

        Applied applied =
                store.keyspace.apply(9, 1, Request.of(all(DELETE_KEYS, get("z"))), new AnswerRules(1, 1, true, true));

        assertThat(applied)
                .isEqualTo(new Applied(new Outcome.Refused(3, Reason.ANSWER_TOO_LARGE), List.of(), List.of()));
        assertThat(List.copyOf(store.keyspace.keysOf(7))).isEqualTo(keys);
        assertThat(sizes()).isEqualTo(sizes);
        assertThat(store.must(put("b", "3")).events())
                .isEqualTo(store.eventsFrom(4))
                .hasSize(1);
        assertThat(store.everything()).hasSize(KEYS + 3);
    }

    private List<Long> sizes() {
        return List.of(store.keyspace.sizeBytes(), store.keyspace.sizeInUseBytes(), store.keyspace.heapBytes());
    }

    @Test
    void nothingIsCountedAfterAllIsDeletedAndCompacted() {
        store.apply(new Request(delete(KeyRange.ALL), new Request.RequestId(7, 1)));
        store.must(new Command.LeaseRevoke(7));
        store.must(put("a", "1"));
        store.compactAndTrim(store.keyspace.revision());

        Store fresh = new Store();
        fresh.must(put("a", "1"));
        assertThat(store.keyspace.heapBytes()).isEqualTo(fresh.keyspace.heapBytes());
    }

    @Test
    void deletingAllAndCompactingFreesTheWholeQuota() {
        store.must(delete(KeyRange.ALL));
        store.compactAndTrim(4);
        assertThat(store.keyspace.sizeInQuotaBytes()).isZero();

        store.must(put("a", "1"));
        store.compactAndTrim(5);
        assertThat(store.keyspace.sizeInQuotaBytes()).isEqualTo(store.keyspace.sizeInUseBytes());
    }

    @Test
    void aPageOfHistoryEndsBeforeARevisionThatIsTooLarge() {
        HistoryQuery query = HistoryQuery.of(KeyRange.ALL, 100_000);

        HistoryPage.Events first = (HistoryPage.Events) store.keyspace.history(1, query, 1_000);

        assertThat(first.events()).hasSize(2);
        assertThat(store.keyspace.history(first.nextRevision(), query, 1_000)).isEqualTo(new HistoryPage.TooLarge(3));
        assertThat(store.keyspace.history(3, new HistoryQuery(KeyRange.ALL, false, true, true, 1), 1_000))
                .isEqualTo(new HistoryPage.Events(List.of(), 4, 3));
    }

    @Test
    void aQueryOfFewKeysFindsTheirChangesWhereverTheyAreInTheRevision() {
        store.must(all(DELETE_KEYS, put("k109000", "again"), put("z", "3")));
        store.must(put("z", "4"));
        List<Event> all = store.eventsFrom(3);

        for (KeyRange few : List.of(
                key("a"), key("z"), key("k100001"), key("k108000"), key("k109000"), range("k101020", "k101026"))) {
            HistoryPage page = store.keyspace.history(3, few, Integer.MAX_VALUE);
            assertThat(((HistoryPage.Events) page).events())
                    .isEqualTo(all.stream()
                            .filter(event -> few.contains(event.keyValue().key()))
                            .toList());
        }
    }
}
