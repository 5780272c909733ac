package io.mandate.store.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.store.CasResult;
import io.mandate.election.store.ConditionalDelete;
import io.mandate.election.store.ConditionalPut;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** The longest batch of the longest values. */
final class LargestBatch {
    private LargestBatch() {}

    /** Through all operations on batches. */
    static void assertAnsweredBy(EtcdStore store) {
        String value = "v".repeat(LeaseStore.VALUE_BYTES_MAX);
        List<String> keys = IntStream.range(0, LeaseStore.BATCH_MAX)
                .mapToObj(i -> "batch-" + i + "/k")
                .toList();
        long lease = store.grant(600_000).join().leaseId();

        List<Entry> written = store
                .compareAndSetAll(
                        keys.stream()
                                .map(key -> new ConditionalPut(key, 0, value))
                                .toList(),
                        lease)
                .join()
                .stream()
                .map(result -> ((CasResult.Written) result).entry())
                .toList();

        assertThat(written).map(Entry::key).isEqualTo(keys);
        assertThat(store.readAll(keys).join())
                .map(Optional::orElseThrow)
                .map(Entry::key)
                .isEqualTo(keys);
        assertThat(store.listAll(keys, 1).join()).map(list -> list.get(0).key()).isEqualTo(keys);
        assertThat(store.deleteAll(written.stream()
                                .map(entry -> new ConditionalDelete(entry.key(), entry.creation()))
                                .toList())
                        .join())
                .hasSameSizeAs(keys)
                .containsOnly(true);
    }
}
