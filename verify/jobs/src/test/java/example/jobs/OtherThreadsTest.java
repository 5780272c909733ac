package example.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.job.Unguarded;
import io.mandate.election.job.UnguardedWriteException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Which writes of other threads a job refuses, and that it leaves the rest of the application alone. */
@Tag("servers")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OtherThreadsTest {
    @AutoClose
    private final Shop shop = new Shop(Database.H2);

    private void billInParallel(int customers) {
        IntStream.range(0, customers).parallel().forEach(shop::save);
    }

    @Test
    void aParallelStreamWritesNothingForAJobAndAllForARequest() {
        Throwable failure = shop.run("jpa", none -> billInParallel(5_000));

        assertThat(failure).isInstanceOf(UnguardedWriteException.class).hasMessageContaining("another thread");
        assertThat(shop.billed()).isEmpty();

        billInParallel(20);
        assertThat(shop.billed()).hasSize(20);
    }

    @Test
    void otherThreadsMayReadAndMakeDeclaredWrites() {
        Throwable failure = shop.run("jpa", none -> {
            CompletableFuture.runAsync(() -> shop.invoices.findAll(), shop.pool).join();
            CompletableFuture.runAsync(() -> Unguarded.run(() -> shop.save(1)), shop.pool)
                    .join();
            Unguarded.run(() ->
                    CompletableFuture.runAsync(() -> shop.save(2), shop.pool).join());
            Unguarded.run(() -> shop.services.saveLater(shop, true, 3).join());
        });

        assertThat(failure).isNull();
        assertThat(shop.billed()).containsExactly(1, 2, 3);
    }

    private CompletableFuture<Void> requestAfter(CompletableFuture<Void> signal, ExecutorService pool) {
        return signal.thenRunAsync(
                () -> {
                    shop.save(1);
                    shop.services.saveLater(shop, true, 2).join();
                },
                pool);
    }

    @Test
    void aRequestMayWriteDuringARunEvenOnAThreadThatTheRunHasStarted() {
        ExecutorService shared = Executors.newSingleThreadExecutor();
        CompletableFuture<Void> runHasBegun = new CompletableFuture<>();
        CompletableFuture<Void> request = requestAfter(runHasBegun, shared);

        Throwable failure = shop.run("jpa", none -> {
            runHasBegun.complete(null);
            request.join();
        });
        shared.shutdown();

        assertThat(failure).isNull();
        assertThat(shop.billed()).containsExactly(1, 2);
    }

    @Test
    void anAsynchronousWriteAfterTheCommitIsNotLost() {
        shop.run(
                "jdbc",
                none -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        shop.services.saveLater(shop, false, 1).join();
                    }
                }));

        assertThat(shop.billed()).containsExactly(1);
    }

    private void service(boolean notifies, Runnable rest) {
        if (notifies) {
            CompletableFuture.runAsync(() -> shop.save(1), shop.pool).join();
        }
        rest.run();
    }

    @Test
    void aRequestMayWriteFromAMethodThatTheJobIsInToo() {
        Runnable request =
                () -> CompletableFuture.runAsync(() -> service(true, () -> {}), task -> new Thread(task).start())
                        .join();

        assertThat(shop.run("jpa", none -> service(false, request))).isNull();
        assertThat(shop.billed()).containsExactly(1);
    }

    @Test
    void aTaskBetweenPiecesMayWrite() {
        Throwable failure = shop.run(
                "jpa-pieces", none -> shop.services.saveLater(shop, true, 1).join());

        assertThat(failure).isNull();
        assertThat(shop.billed()).containsExactly(1);
    }
}
