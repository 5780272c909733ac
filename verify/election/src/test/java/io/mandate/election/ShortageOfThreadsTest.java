package io.mandate.election;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.internal.threads.UserCodeExecutor;
import io.mandate.election.store.Entry;
import io.mandate.testkit.InMemoryStore;
import io.mandate.testkit.SimulatedStore;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A process that could not start threads for a while, as at a container's limit, works again afterwards. */
@Tag("integration")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ShortageOfThreadsTest {
    private final AtomicBoolean isShort = new AtomicBoolean();
    private final AtomicInteger refusals = new AtomicInteger();
    private final List<String> ran = new CopyOnWriteArrayList<>();

    private final Executor threads = task -> {
        if (isShort.get()) {
            refusals.incrementAndGet();
            throw new OutOfMemoryError("unable to create native thread");
        }
        Thread.startVirtualThread(task);
    };

    @Test
    void aTaskThatFindsNoWorkerIsRefusedAndTheNextOneRuns() {
        Executor executor = UserCodeExecutor.throughWorker(threads, threads);
        isShort.set(true);
        assertThatThrownBy(() -> executor.execute(() -> ran.add("refused"))).isInstanceOf(OutOfMemoryError.class);

        isShort.set(false);
        executor.execute(() -> ran.add("next"));

        eventually("the next task runs", () -> ran.contains("next"));
        assertThat(ran).containsExactly("next");
    }

    @Test
    void aTaskThatAWorkerHasAcceptedWaitsForAThread() {
        Executor takesTheLastThread = task -> {
            isShort.set(true);
            threads.execute(task);
        };
        UserCodeExecutor.throughWorker(takesTheLastThread, threads).execute(() -> ran.add("accepted"));

        eventually("both executors have refused it", () -> refusals.get() >= 2);
        isShort.set(false);

        eventually("it runs", () -> ran.contains("accepted"));
    }

    @Test
    void workIsInterruptedAndItsFuturesCompleteIfItsTermIsLostMeanwhile() {
        CompletableFuture<Term> leads = new CompletableFuture<>();
        try (InMemoryStore store = SimulatedStore.inMemory();
                Election election = join(store)) {
            election.runInEveryTerm(term -> {
                if (leads.complete(term)) {
                    try {
                        new CountDownLatch(1).await();
                    } finally {
                        ran.add("interrupted");
                    }
                }
            });
            Term term = leads.join();
            eventually("the listener is idle", () -> ran.contains("began " + term.token()));
            isShort.set(true);

            Entry key = store.list("reports/", 1).toCompletableFuture().join().getFirst();
            var _ = store.delete(key.key(), key.creation());
            eventually("the work returns", () -> ran.contains("interrupted"));
            isShort.set(false);

            eventually("the request fails", () -> term.resignRequested().isCompletedExceptionally());
            eventually("the listener learns of the end", () -> ran.contains("ended " + term.token()));
        }
    }

    private Election join(InMemoryStore store) {
        return Election.on(store.connect())
                .name("reports")
                .executor(UserCodeExecutor.direct(threads, threads))
                .listener(new TermListener() {
                    @Override
                    public void began(Term term) {
                        ran.add("began " + term.token());
                    }

                    @Override
                    public void ended(Term term, TermEnd why) {
                        ran.add("ended " + term.token());
                    }
                })
                .shutdownHook(false)
                .join();
    }

    @Test
    void aJobGoesOnAfterARunHasFoundNoThread() {
        try (InMemoryStore store = SimulatedStore.inMemory();
                Election election = join(store)) {
            election.schedule(Schedule.fixedRate(Duration.ofSeconds(1)))
                    .name("tick")
                    .start((term, slot) -> {
                        ran.add("tick");
                        isShort.set(refusals.get() == 0);
                    });
            eventually("a run has found no thread", () -> refusals.get() > 0);
            int before = Collections.frequency(ran, "tick");

            isShort.set(false);

            eventually("the job runs again", () -> Collections.frequency(ran, "tick") > before);
        }
    }
}
