package io.mandate.election.store.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.StoreConformance;
import io.mandate.testkit.internal.tools.InMemoryCasStore;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class EmulatedLeasesConformanceTest extends StoreConformance {
    private static final InMemoryCasStore RECORDS = new InMemoryCasStore(ForkJoinPool.commonPool());

    @Override
    protected LeaseStore connect() {
        return new EmulatedLeases(RECORDS.connect());
    }

    @AfterAll
    static void theSuiteHasLeftNoKeys() {
        assertThat(RECORDS.names())
                .filteredOn(name -> name.startsWith("keys/"))
                .isNotEmpty()
                .flatMap(name -> KeysRecord.of(RECORDS.content(name)).entries())
                .filteredOn(EmulatedLeasesConformanceTest::lives)
                .isEmpty();
    }

    private static boolean lives(Entry entry) {
        if (entry.leaseId() == 0) {
            return true;
        }
        LeaseRecord lease = LeaseRecord.of(RECORDS.content("lease/" + entry.leaseId() % Leases.LEASES_MAX));
        return lease.leaseId() == entry.leaseId() && lease.lives();
    }
}
