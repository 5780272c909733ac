package io.mandate.store.jdbc;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.sql.DriverManager;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The pauses between two polls for notifications. */
@Timeout(60)
class IdlePollsTest {
    private static final Duration FOR_EVER = Duration.ofHours(1);

    private final Connections connections = new DriverConnections(() -> DriverManager.getConnection("jdbc:h2:mem:"));
    private final Requests requests = new Requests(connections, "the store", FOR_EVER.toMillis());
    private final CompletableFuture<Boolean> rested = new CompletableFuture<>();

    @AfterEach
    void close() {
        requests.close();
        connections.close();
    }

    private void restForEver() throws Exception {
        CompletableFuture<Thread> worker = new CompletableFuture<>();
        requests.askInBackground(FOR_EVER, Duration.ZERO, connection -> {
            worker.complete(Thread.currentThread());
            return rested.complete(requests.restUntil(System.nanoTime() + FOR_EVER.toNanos()));
        });
        Thread resting = worker.get();
        eventually("it rests", () -> resting.getState() == Thread.State.TIMED_WAITING);
    }

    @Test
    void anIdleStoreKeepsItsConnectionThroughThePause() throws Exception {
        assertThat(requests.askInBackground(
                                FOR_EVER,
                                Duration.ZERO,
                                connection -> requests.restUntil(System.nanoTime() + 1_000_000))
                        .get())
                .isTrue();
    }

    @Test
    void aRequestEndsThePause() throws Exception {
        restForEver();

        assertThat(requests.askForLease(FOR_EVER, connection -> "renewed").get())
                .isEqualTo("renewed");
        assertThat(rested.get()).isFalse();
    }

    @Test
    void closingEndsThePause() throws Exception {
        restForEver();

        requests.close();

        assertThat(rested.get()).isFalse();
    }

    @Test
    void aPauseIsNoSlowRequestThatWouldCostASecondConnection() {
        Workers workers = new Workers(4, TimeUnit.HOURS.toNanos(1));
        Workers.Worker worker = workers.start(0);

        worker.rest();
        assertThat(workers.hasSlowOne(50, 300)).isFalse();

        worker.resume(Workers.Task.KEYS, 300);
        assertThat(workers.hasSlowOne(50, 349)).isFalse();
        assertThat(workers.hasSlowOne(50, 350)).isTrue();
    }

    @Test
    void aPauseIsLongOnlyIfARequestCanEndItAndNothingHasChangedLately() {
        assertThat(NotificationsBetweenRequests.pauseMillis(60_000, false)).isEqualTo(50);
        assertThat(NotificationsBetweenRequests.pauseMillis(9_000, true)).isEqualTo(50);
        assertThat(NotificationsBetweenRequests.pauseMillis(60_000, true)).isEqualTo(500);
    }
}
