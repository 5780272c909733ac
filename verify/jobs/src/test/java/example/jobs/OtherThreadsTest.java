package example.jobs;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.job.Unguarded;
import io.mandate.election.job.UnguardedWriteException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Which writes of other threads a job refuses, and that it leaves the rest of the application alone. */
@Tag("servers")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(OutputCaptureExtension.class)
class OtherThreadsTest {
    @AutoClose
    private final Shop shop = new Shop(Database.H2);

    private void billInParallel(int customers) {
        IntStream.range(0, customers).parallel().forEach(shop::save);
    }

    @Test
    void aParallelStreamWritesNothingForAJobAndAllForARequest() {
        Throwable failure = shop.run("jpa", none -> billInParallel(5_000));
        eventually("the other threads rest", ForkJoinPool.commonPool()::isQuiescent);

        assertThat(failure).isInstanceOf(UnguardedWriteException.class).hasMessageContaining("another thread");
        assertThat(shop.billed()).isEmpty();

        billInParallel(20);
        assertThat(shop.billed()).hasSize(20);
    }

    @Test
    void aLambdaOfTheJobsMethodIsRefusedAlsoAfterItsRunHasFailed() {
        CompletableFuture<Void> runHasEnded = new CompletableFuture<>();
        List<CompletableFuture<Void>> tasks = new ArrayList<>();
        shop.run("own-task", lambdaOfJob -> {
            Runnable bill = () -> lambdaOfJob.once("", () -> shop.save(1));
            tasks.add(runHasEnded.thenRunAsync(bill, shop.pool));
            CompletableFuture.runAsync(bill, shop.pool).join();
        });
        runHasEnded.complete(null);

        assertThatThrownBy(tasks.get(0)::join).hasRootCauseInstanceOf(UnguardedWriteException.class);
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
    void anAsynchronousWriteAfterTheCommitIsLoggedAndNotLost(CapturedOutput log) {
        shop.run(
                "jdbc",
                none -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        shop.services.saveLater(shop, false, 1).join();
                    }
                }));

        assertThat(shop.billed()).containsExactly(1);
        assertThat(log.getAll()).contains("job-may-write-on-other-thread job=jdbc method=example.jobs.Shop.insert");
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
    void theThreadOfAServiceIsLogged(CapturedOutput log) {
        shop.run("jpa-pieces", none -> service(true, () -> {}));

        assertThat(log.getAll()).contains("job-may-write-on-other-thread job=jpa-pieces method=example.jobs.Shop.save");
    }
}
