package io.mandate.election.store.records;

import io.mandate.testkit.CasStoreConformance;
import io.mandate.testkit.internal.tools.InMemoryCasStore;
import java.util.concurrent.ForkJoinPool;

class InMemoryCasStoreConformanceTest extends CasStoreConformance {
    private final InMemoryCasStore records = new InMemoryCasStore(ForkJoinPool.commonPool());

    @Override
    protected CasStore connect() {
        return records.connect();
    }

    @Override
    protected boolean mustListExisting() {
        return true;
    }
}
