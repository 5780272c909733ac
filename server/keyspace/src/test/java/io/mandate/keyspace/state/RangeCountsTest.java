package io.mandate.keyspace.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.keyspace.api.AnswerRules;
import io.mandate.keyspace.api.Bytes;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.KeyspaceLimits;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.keyspace.api.TxnOperation.Range;
import io.mandate.keyspace.api.TxnOperation.Range.SortOrder;
import io.mandate.keyspace.api.TxnOperation.Range.SortTarget;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How often a client that reads in pages has its range counted key by key. */
class RangeCountsTest {
    private static final int KEYS = 2_000;
    private static final int PAGE = 20;

    private final State state = new State(KeyspaceLimits.DEFAULT);
    private final Applier applier = new Applier(state);

    RangeCountsTest() {
        for (int number = 0; number < KEYS; number++) {
            put("k" + (10_000 + number));
        }
    }

    private void put(String key) {
        apply(TxnOperation.Put.of(Bytes.utf8(key), Bytes.EMPTY));
    }

    private void apply(Command command) {
        applier.apply(1, 1, Request.of(command), AnswerRules.UNLIMITED);
    }

    private Outcome.Ranged read(KeyRange keys, long revision, SortOrder order, boolean countOnly) {
        Range range = new Range(keys, revision, PAGE, order, SortTarget.KEY, false, countOnly, 0, 0, 0, 0);
        return RangeScan.read(state, range, revision, state.revision(), Allowance.building(Long.MAX_VALUE));
    }

    /** Reads a page; returns the rest of the range, or null after the last page. */
    private @Nullable KeyRange page(KeyRange keys, long revision, SortOrder order) {
        Outcome.Ranged page = read(keys, revision, order, false);
        if (!page.more()) {
            return null;
        }
        Bytes last = page.keyValues().get(PAGE - 1).key();
        return order == SortOrder.DESCENDING
                ? new KeyRange(keys.key(), last)
                : new KeyRange(Bytes.utf8(last + "\0"), keys.end());
    }

    @ParameterizedTest
    @CsvSource({"NONE,true", "NONE,false", "DESCENDING,true", "DESCENDING,false"})
    void eachOfSeveralClientsIsCountedOnceWhileWritesGoOn(SortOrder order, boolean isPinned) {
        long pinned = state.revision();
        List<KeyRange> clients = Collections.nCopies(3, KeyRange.prefix(Bytes.utf8("k")));
        for (int round = 0; !clients.isEmpty(); round++) {
            put("k" + (10_000 + 17 * round) + "+");
            clients = clients.stream()
                    .map(keys -> page(keys, isPinned ? pinned : state.revision(), order))
                    .filter(Objects::nonNull)
                    .toList();
        }

        assertThat(state.counts.longWalks()).isEqualTo(3);
    }

    @Test
    void aRepeatedCountFollowsFromHistory() {
        for (int round = 1; round <= 10; round++) {
            put("new" + round);
            assertThat(read(KeyRange.ALL, state.revision(), SortOrder.NONE, true)
                            .count())
                    .isEqualTo(KEYS + round);
        }

        assertThat(state.counts.longWalks()).isEqualTo(1);
    }

    @Test
    void aCountWhoseHistoryWasRemovedIsNotUsed() {
        read(KeyRange.ALL, state.revision(), SortOrder.NONE, true);
        put("one");
        put("two");
        apply(new Command.Compact(state.revision()));
        new Trimmer(state).trim(Integer.MAX_VALUE);

        assertThat(read(KeyRange.ALL, state.revision(), SortOrder.NONE, true).count())
                .isEqualTo(KEYS + 2);
    }
}
