package io.mandate.store.support;

import io.mandate.election.store.StoreException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A credential that expires or is replaced, such as a token. Thread-safe.
 *
 * <p>The source is asked again when half of the remaining life has passed, on a thread that ends with its answer.
 * Requests go on with the last credential meanwhile, and also if the source fails, so the renewal of a lease does not
 * wait. A request waits only if there is no credential yet, if it has ended, or if the server has refused it.
 *
 * <p>Times are those of the wall clock, because a source names its end by it, and because it runs on while a machine
 * sleeps.
 *
 * @param <T> is compared by {@code equals}
 */
public final class RenewedCredential<T> {
    /** For a source that is cheap to ask, such as a file. */
    private static final Duration KEPT_MAX_DEFAULT = Duration.ofMinutes(1);

    /** Many sources give the same credential until shortly before its end. */
    private static final Duration PAUSE_MIN = Duration.ofMillis(250);

    /** If a credential arrives after its end, the clock of this host may be wrong. The server judges it. */
    private static final Duration PAUSE_IF_ENDED = Duration.ofSeconds(10);

    /** While a server refuses everything, each request would ask. Azure's service allows five in a second. */
    private static final int FETCHES_PER_SECOND_MAX = 4;

    /** As long as the longest timeout of a request. */
    private static final long WAIT_SECONDS_MAX = 60;

    /**
     * What a source gives.
     *
     * @param end when it expires; {@link Instant#MAX} if that is not known
     * @param keptMax after which the source is asked again, however far the end is
     */
    public record Issued<T>(T value, Instant end, Duration keptMax) {
        /** With an unknown end: the source is asked every minute. */
        public static <T> Issued<T> of(T value) {
            return new Issued<>(value, Instant.MAX, KEPT_MAX_DEFAULT);
        }

        /** Without the secret. */
        @Override
        public String toString() {
            return "Issued[end=" + end + "]";
        }
    }

    private final String name;
    private final Supplier<Issued<T>> source;
    private final InstantSource clock;
    private final Executor threads;

    /** Guarded by this, as are the next fields. */
    private @Nullable Issued<T> last;

    private Instant answered = Instant.MIN;
    private Instant due = Instant.MIN;

    /** The one that is under way, or else the last one. */
    private @Nullable CompletableFuture<T> fetch;

    private long second;
    private int fetchesInSecond;

    /**
     * Does not ask the source yet.
     *
     * @param name in messages, such as "the token for Consul"
     * @param source may block, and is called by one thread at a time
     */
    public RenewedCredential(String name, Supplier<Issued<T>> source) {
        this(name, source, InstantSource.system(), task -> {
            Thread thread = new Thread(task, "mandate-credential");
            thread.setDaemon(true);
            thread.start();
        });
    }

    RenewedCredential(String name, Supplier<Issued<T>> source, InstantSource clock, Executor threads) {
        this.name = name;
        this.source = source;
        this.clock = clock;
        this.threads = threads;
    }

    /**
     * The present credential. Waits for the source if there is none, or if it has ended.
     *
     * @throws StoreException if the source fails then
     */
    public T get() {
        return await(present());
    }

    /**
     * The credential after one that the server has refused; an equal one if the source has no other. Waits for the
     * source, which is asked {@value #FETCHES_PER_SECOND_MAX} times in a second at most.
     *
     * @throws StoreException if the source fails
     */
    public T instead(T refused) {
        return await(successor(refused));
    }

    /** Whether the source has been asked and has not answered, which may be why a request is late. */
    public synchronized boolean isFetching() {
        return fetch != null && !fetch.isDone();
    }

    private synchronized CompletableFuture<T> present() {
        Instant now = clock.instant();
        Issued<T> known = last;
        if (known == null || !now.isBefore(known.end())) {
            return fetch();
        }
        if (!now.isBefore(due) || now.isBefore(answered)) {
            fetch();
        }
        return CompletableFuture.completedFuture(known.value());
    }

    private synchronized CompletableFuture<T> successor(T refused) {
        return last == null || last.value().equals(refused) ? fetch() : present();
    }

    private synchronized CompletableFuture<T> fetch() {
        long now = clock.instant().getEpochSecond();
        if (now != second) {
            second = now;
            fetchesInSecond = 0;
        }
        if (fetch != null && (!fetch.isDone() || fetchesInSecond >= FETCHES_PER_SECOND_MAX)) {
            return fetch;
        }
        fetchesInSecond++;
        CompletableFuture<T> begun = new CompletableFuture<>();
        threads.execute(() -> ask(begun));
        fetch = begun;
        return begun;
    }

    private void ask(CompletableFuture<T> answer) {
        try {
            keep(source.get(), answer);
        } catch (RuntimeException | Error failed) {
            fail(failed, answer);
        }
    }

    private synchronized void keep(Issued<T> issued, CompletableFuture<T> answer) {
        answered = clock.instant();
        Issued<T> kept =
                issued.end().isAfter(answered) ? issued : new Issued<>(issued.value(), Instant.MAX, PAUSE_IF_ENDED);
        last = kept;
        schedule(kept.end(), kept.keptMax());
        answer.complete(kept.value());
    }

    private synchronized void fail(Throwable failure, CompletableFuture<T> answer) {
        answered = clock.instant();
        if (last != null) {
            schedule(last.end(), KEPT_MAX_DEFAULT);
        }
        answer.completeExceptionally(failure);
    }

    private synchronized void schedule(Instant end, Duration pauseMax) {
        Duration pause = end.isAfter(answered.plus(pauseMax.multipliedBy(2)))
                ? pauseMax
                : Duration.between(answered, end).dividedBy(2);
        due = answered.plus(pause.compareTo(PAUSE_MIN) < 0 ? PAUSE_MIN : pause);
    }

    private T await(CompletableFuture<T> answer) {
        try {
            return answer.get(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException failed) {
            Throwable cause = Objects.requireNonNull(failed.getCause());
            throw new StoreException("the source of " + name + " has failed: " + cause.getMessage(), cause);
        } catch (TimeoutException silent) {
            throw new StoreException(
                    "the source of " + name + " has not answered within " + WAIT_SECONDS_MAX + " s: see why it hangs");
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
            throw new StoreException("interrupted while waiting for " + name, closed);
        }
    }
}
