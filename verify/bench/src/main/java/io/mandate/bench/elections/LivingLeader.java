package io.mandate.bench.elections;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A leader with early take-over that never resigns, and a rival that waits. Each term that ends is counted and noted.
 * The rival gives the election back after a second. Thread-safe.
 */
final class LivingLeader {
    static final Duration TTL = Duration.ofSeconds(10);
    static final Duration GRACE = Duration.ofMillis(150);

    private final Election election;
    private final Election rival;
    private final Consumer<String> deposed;
    private volatile CompletableFuture<Leadership> leadership = new CompletableFuture<>();
    private volatile CompletableFuture<Leadership> rivalLeadership = new CompletableFuture<>();
    private volatile boolean counting = true;

    /** @param deposed gets the reason for which a term has ended */
    LivingLeader(String name, LeaseStore own, LeaseStore rivals, Consumer<String> deposed) {
        this.election = Election.on(own)
                .name(name)
                .candidate("leader")
                .ttl(TTL)
                .earlyTakeOver(GRACE)
                .join();
        this.rival = Election.on(rivals)
                .name(name)
                .candidate("rival")
                .ttl(TTL)
                .earlyTakeOver(GRACE)
                .join();
        this.deposed = deposed;
        lead();
        Await.result(leadership);
        contend();
        awaitSettled();
    }

    private void lead() {
        leadership = election.lead();
        leadership.thenCompose(held -> held.term().ended().thenAcceptAsync(reason -> {
            if (counting) {
                deposed.accept(reason.name());
                held.release().whenComplete((done, failure) -> lead());
            }
        }));
    }

    private void contend() {
        rivalLeadership = rival.lead();
        rivalLeadership
                .thenComposeAsync(Leadership::release, CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS))
                .thenRun(this::contend);
    }

    boolean leads() {
        CompletableFuture<Leadership> last = leadership;
        return last.isDone() && !last.join().term().ended().isDone();
    }

    /** Until the store, too, has the leader first and the rival behind it. So no lost term goes uncounted. */
    void awaitSettled() {
        eventually(
                "a leader with a rival",
                () -> leads()
                        && Await.result(rival.candidates().exceptionally(failed -> List.of()))
                                .equals(List.of("leader", "rival")));
    }

    /** Stops counting, and returns the milliseconds from the fault until the rival leads. */
    CompletableFuture<Double> replaceBy(Runnable fault) {
        counting = false;
        long startNanos = System.nanoTime();
        fault.run();
        return rivalLeadership.thenApply(leads -> (System.nanoTime() - startNanos) / 1e6);
    }

    /** Stops counting, before the stores are closed. */
    void finish() {
        counting = false;
        CompletableFuture.allOf(rival.closeAsync(), leadership.thenCompose(Leadership::release), election.closeAsync());
    }
}
