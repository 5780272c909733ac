package io.mandate.election.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.testkit.SimulatedStore;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No term says more than the store does. The tests of the provider for ShedLock cover races and outages. */
class TimedLocksTest {
    private static final Instant END = Instant.EPOCH.plus(Duration.ofHours(1));

    @AutoClose
    private final LeaseStore store = SimulatedStore.inMemory();

    private volatile Instant now = Instant.EPOCH;
    private final TimedLocks locks = ofKind("joblock");

    private TimedLocks ofKind(String kind) {
        return TimedLocks.on(store, kind, "host-1", () -> now, Duration.ZERO);
    }

    @Test
    void aTermHasTheTokenAndTheEndOfTheKeyThatWasCreatedForIt() {
        TimedLock lock = locks.tryAcquire("a/b", END).orElseThrow();

        Entry key =
                store.read("joblock/a%2Fb/lock").toCompletableFuture().join().orElseThrow();
        assertThat(key.value()).startsWith(END + "\thost-1\t");
        assertThat(lock.term().token()).isEqualTo(key.creation());
        assertThat(lock.term().deadline()).isEqualTo(END);
        assertThat(lock.term().election()).isEqualTo("joblock/a/b");
        assertThat(locks.tryAcquire("a/b", END)).isEmpty();
    }

    @Test
    void aTermThatIsOverCannotBeRevived() {
        TimedLock released = locks.tryAcquire("released", END).orElseThrow();
        TimedLock expired = locks.tryAcquire("expired", END).orElseThrow();

        released.release(END);
        assertThat(released.moveEnd(END.plusSeconds(60))).isFalse();
        now = END;
        assertThat(expired.moveEnd(END.plusSeconds(60))).isFalse();
        now = Instant.EPOCH;

        assertThat(released.term().remaining()).isZero();
        assertThat(expired.term().remaining()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders", "orders/lock", "lock", "", "Joblock", "a-kind-that-is-too-long-for-a-lock"})
    void aKindThatCouldNameAWorkloadsElectionsIsRefused(String kind) {
        assertThatIllegalArgumentException().isThrownBy(() -> ofKind(kind)).withMessageContaining("end with 'lock'");
    }
}
