package io.mandate.store.azure;

import io.mandate.election.store.LeaseStore;
import io.mandate.shedlock.conformance.ShedLockConformance;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("long")
class ShedLockTest extends ShedLockConformance {
    @RegisterExtension
    static final Azurite SERVER = new Azurite();

    @Override
    protected LeaseStore connect() {
        return AzureBlobStore.connect(SERVER.options());
    }
}
