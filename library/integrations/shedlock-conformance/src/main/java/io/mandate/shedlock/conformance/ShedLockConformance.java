package io.mandate.shedlock.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.store.LeaseStore;
import io.mandate.shedlock.MandateLockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Runs ShedLock's own provider tests against a {@code MandateLockProvider} on the store that a subclass opens. */
@Timeout(600)
@Execution(ExecutionMode.SAME_THREAD) // The tests share the names of their locks.
public abstract class ShedLockConformance extends AbstractExtensibleLockProviderIntegrationTest {
    @AutoClose
    @SuppressWarnings("NullAway.Init") // JUnit calls open() first.
    private LeaseStore store;

    /** Opens a connection to the store under test. The suite closes the connection after each test. */
    protected abstract LeaseStore connect() throws Exception;

    /**
     * Connects, and takes a lock once as a warm-up. Some tests rely on a lock of two seconds, and the first requests to
     * a server can take longer.
     */
    @BeforeEach
    void open() throws Exception {
        store = connect();
        assertUnlocked("first");
    }

    @Override
    protected ExtensibleLockProvider getLockProvider() {
        return new MandateLockProvider(store);
    }

    @Override
    protected void assertUnlocked(String name) {
        assertThat(getLockProvider().lock(lockConfig(name))).hasValueSatisfying(SimpleLock::unlock);
    }

    @Override
    protected void assertLocked(String name) {
        assertThat(getLockProvider().lock(lockConfig(name))).isEmpty();
    }
}
