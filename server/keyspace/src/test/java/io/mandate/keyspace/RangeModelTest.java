package io.mandate.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.keyspace.api.AnswerSize;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.KeyValue;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Outcome.Refused.Reason;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.keyspace.api.TxnOperation.DeleteRange;
import io.mandate.keyspace.api.TxnOperation.Put;
import io.mandate.keyspace.api.TxnOperation.Range;
import io.mandate.keyspace.api.TxnOperation.Range.SortOrder;
import io.mandate.keyspace.api.TxnOperation.Range.SortTarget;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ranges and their counts against a model that keeps a copy of all keys for each revision. */
class RangeModelTest {
    private static final int KEYS = 600;

    private final Store store = new Store();
    private final NavigableMap<Long, List<KeyValue>> model = new TreeMap<>(Map.of(1L, List.of()));
    private final NavigableMap<Bytes, KeyValue> latest = new TreeMap<>();

    /** A client that reads in pages, or asks for the same count again and again. */
    private static final class Lister {
        KeyRange keys = KeyRange.ALL;
        long revision;
        long limit;
        SortOrder order = SortOrder.NONE;
        boolean countOnly;
        boolean isDone = true;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void pagesHaveExactCountsWhileKeysChangeAndHistoryIsCompacted(long seed) {
        Random random = new Random(seed);
        fill();
        List<Lister> listers = Stream.generate(Lister::new).limit(5).toList();
        for (int step = 0; step < 2_500; step++) {
            if (random.nextInt(4) == 0) {
                write(random);
            }
            readPage(listers.get(random.nextInt(listers.size())), random);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void sortsLimitsAndFiltersSelectAsASortOfAllKeysWould(long seed) {
        Random random = new Random(seed);
        fill();
        for (int step = 0; step < 400; step++) {
            write(random);
            Range range = new Range(
                    keys(random),
                    0,
                    random.nextInt(3) == 0 ? random.nextInt(KEYS) : random.nextInt(4),
                    any(SortOrder.values(), random),
                    any(SortTarget.values(), random),
                    false,
                    false,
                    random.nextInt(3) == 0 ? random.nextLong(store.keyspace.revision()) : 0,
                    0,
                    0,
                    0);
            Outcome expected = expected(range);
            long bytes = AnswerSize.of(expected);
            assertThat(store.keyspace.range(range, bytes)).as("%s", range).isEqualTo(expected);
            if (bytes > 0) {
                assertThat(store.keyspace.range(range, bytes - 1))
                        .isEqualTo(new Outcome.Refused(expected.revision(), Reason.ANSWER_TOO_LARGE));
            }
        }
    }

    private void fill() {
        apply(IntStream.range(0, KEYS)
                .<TxnOperation>mapToObj(number -> Put.of(key(number), Store.bytes("v" + number % 7)))
                .toList());
    }

    private void readPage(Lister lister, Random random) {
        if (lister.isDone) {
            lister.keys = keys(random);
            lister.revision = random.nextBoolean() ? 0 : Math.max(1, store.keyspace.revision() - random.nextInt(5));
            lister.limit = 1L + random.nextInt(40);
            lister.order = any(SortOrder.values(), random);
            lister.countOnly = random.nextInt(5) == 0;
        }
        Range range = new Range(
                lister.keys,
                lister.revision,
                lister.limit,
                lister.order,
                SortTarget.KEY,
                false,
                lister.countOnly,
                0,
                0,
                0,
                0);
        Outcome outcome = store.keyspace.range(range);
        assertThat(outcome).as("%s", range).isEqualTo(expected(range));
        if (outcome instanceof Outcome.Ranged page && page.more()) {
            Bytes last = page.keyValues().getLast().key();
            lister.keys = lister.order == SortOrder.DESCENDING
                    ? new KeyRange(lister.keys.key(), last)
                    : new KeyRange(Bytes.owning(Arrays.copyOf(last.sharedArray(), last.size() + 1)), lister.keys.end());
            lister.isDone = false;
        } else {
            lister.isDone = !lister.countOnly || random.nextInt(10) == 0;
        }
    }

    private Outcome expected(Range range) {
        long now = store.keyspace.revision();
        long revision = range.revision() > 0 ? range.revision() : now;
        if (revision < store.keyspace.compactedRevision()) {
            return new Outcome.Refused(now, Reason.REVISION_COMPACTED);
        }
        List<KeyValue> all = model.floorEntry(revision).getValue().stream()
                .filter(keyValue -> range.keys().contains(keyValue.key()))
                .toList();
        long limit = range.limit() > 0 ? range.limit() : all.size();
        boolean limitsFirst = range.sortOrder() == SortOrder.NONE && range.minModRevision() == 0;
        Comparator<KeyValue> order = switch (range.sortTarget()) {
            case KEY -> Comparator.comparing(KeyValue::key);
            case VERSION -> Comparator.comparingLong(KeyValue::version);
            case CREATE_REVISION -> Comparator.comparingLong(KeyValue::createRevision);
            case MOD_REVISION -> Comparator.comparingLong(KeyValue::modRevision);
            case VALUE -> Comparator.comparing(KeyValue::value);
        };
        List<KeyValue> sorted = all.stream()
                .filter(keyValue -> !range.countOnly() && keyValue.modRevision() >= range.minModRevision())
                .limit(limitsFirst ? limit + 1 : all.size())
                .sorted(range.sortOrder() == SortOrder.DESCENDING ? order.reversed() : order)
                .toList();
        return new Outcome.Ranged(now, sorted.stream().limit(limit).toList(), all.size(), sorted.size() > limit);
    }

    private void write(Random random) {
        if (random.nextInt(25) == 0) {
            store.outcome(new Command.Compact(store.keyspace.revision() - random.nextInt(3)));
        }
        store.keyspace.trim(random.nextInt(100));
        List<TxnOperation> operations = new ArrayList<>();
        int first = random.nextInt(KEYS);
        for (int i = random.nextInt(12); i >= 0; i--) {
            // Close together, so that one revision deletes and creates the same key.
            int number = first + random.nextInt(8);
            operations.add(
                    random.nextInt(7) == 0
                            ? new DeleteRange(new KeyRange(key(number), key(number + 1 + random.nextInt(3))), false)
                            : Put.of(key(number), Store.bytes("v" + random.nextInt(7))));
        }
        apply(operations);
    }

    private void apply(List<TxnOperation> operations) {
        long revision = store.must(Store.txn(List.of(), operations, List.of()))
                .outcome()
                .revision();
        for (TxnOperation operation : operations) {
            if (operation instanceof Put put) {
                KeyValue old = latest.get(put.key());
                long created = old == null ? revision : old.createRevision();
                long version = old == null ? 1 : old.version() + 1;
                latest.put(put.key(), new KeyValue(put.key(), put.value(), created, revision, version, 0));
            } else {
                latest.keySet().removeIf(((DeleteRange) operation).keys()::contains);
            }
        }
        model.put(revision, List.copyOf(latest.values()));
    }

    /** Few different ends, so that clients meet each other's counts. */
    private static KeyRange keys(Random random) {
        return new KeyRange(
                key(50 * random.nextInt(3)), random.nextBoolean() ? Bytes.ZERO : key(400 + 100 * random.nextInt(2)));
    }

    private static <E> E any(E[] values, Random random) {
        return values[random.nextInt(values.length)];
    }

    private static Bytes key(int number) {
        return Store.bytes("k" + (1_000 + number));
    }
}
