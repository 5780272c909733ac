package io.mandate.keyspace;

import static io.mandate.keyspace.Store.all;
import static io.mandate.keyspace.Store.get;
import static io.mandate.keyspace.Store.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.keyspace.api.KeyRange;
import io.mandate.keyspace.api.TxnOperation;
import io.mandate.keyspace.api.TxnOperation.Range;
import org.junit.jupiter.api.Test;

class SmallReadTest {
    private final Store store = new Store();

    private boolean isSmall(TxnOperation read) {
        return store.keyspace.isSmall(read);
    }

    @Test
    void theKeysOfAllRangesOfAReadCount() {
        for (int i = 0; i < 200; i++) {
            store.must(put("k" + i, "v"));
        }
        Range everything = Range.latest(KeyRange.ALL);
        assertThat(isSmall(everything)).isTrue();
        assertThat(isSmall(all(everything, get("k1")))).isTrue();
        assertThat(isSmall(all(everything, everything))).isFalse();
        assertThat(isSmall(all(everything, all(everything)))).isFalse();
    }

    @Test
    void theBytesOfTheirValuesCount() {
        store.must(put("large", "v".repeat(40_000)));
        store.must(put("other", "v".repeat(40_000)));
        assertThat(isSmall(get("large"))).isTrue();
        assertThat(isSmall(get("absent"))).isTrue();
        assertThat(isSmall(Range.latest(KeyRange.ALL))).isFalse();
    }

    @Test
    void aReadOfOneKeyIsSmallWhateverItsValue() {
        store.must(put("k", "v".repeat(1_000_000)));
        assertThat(isSmall(get("k"))).isTrue();
        assertThat(isSmall(all(get("k")))).isFalse();
    }

    @Test
    void rangesOfOldRevisionsAreNotSmall() {
        store.must(put("k", "v"));
        assertThat(isSmall(get(KeyRange.ALL, 0))).isTrue();
        assertThat(isSmall(get(KeyRange.ALL, 1))).isFalse();
    }
}
