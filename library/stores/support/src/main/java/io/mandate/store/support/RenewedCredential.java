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
 * Caches a credential that expires or is rotated, such as a token, and renews it in the background. This class is
 * thread-safe.
 *
 * <p>The first use after half of the credential's remaining lifetime has passed asks the source again, on a short-lived
 * thread. Requests keep using the previous credential meanwhile, and also if the source fails, so a lease renewal is
 * not delayed. A request waits only if there is no credential yet, if the credential has expired, or if the server has
 * refused it.
 *
 * <p>Times are measured on the wall clock, because sources state expiry in wall-clock time, and because that clock
 * keeps running while a machine is suspended.
 *
 * @param <T> the type of the credential, whose values are compared with {@code equals}
 * @apiNote For integrations.
 */
public final class RenewedCredential<T> {
    /**
     * How long a credential with an unknown expiry is cached. It suits a source that is cheap to ask, such as a file.
     */
    private static final Duration KEPT_MAX_DEFAULT = Duration.ofMinutes(1);

    /**
     * The minimum pause between refreshes, because many sources return the same credential until shortly before it
     * expires.
     */
    private static final Duration PAUSE_MIN = Duration.ofMillis(250);

    /**
     * The pause before refreshing a credential that had already expired on arrival. It is used meanwhile, because this
     * host's clock may be wrong, and the server decides whether it is valid.
     */
    private static final Duration PAUSE_IF_ENDED = Duration.ofSeconds(10);

    /**
     * The rate limit for calls to the source. Without it, every request would call the source while a server refuses
     * all credentials. Azure's token service allows five calls per second.
     */
    private static final int FETCHES_PER_SECOND_MAX = 4;

    /** How long a caller waits for the source, which equals the longest request timeout. */
    private static final long WAIT_SECONDS_MAX = 60;

    /**
     * A credential as the source has issued it.
     *
     * @param end when the credential expires, or {@link Instant#MAX} if that is unknown
     * @param keptMax the time after which the source is asked again, however distant the expiry is
     * @param <T> the type of the credential
     */
    public record Issued<T>(T value, Instant end, Duration keptMax) {
        /** Returns a credential with an unknown expiry, for which the source is asked again every minute. */
        public static <T> Issued<T> of(T value) {
            return new Issued<>(value, Instant.MAX, KEPT_MAX_DEFAULT);
        }

        /** Returns the expiry time, without the secret. */
        @Override
        public String toString() {
            return "Issued[end=" + end + "]";
        }
    }

    private final String name;
    private final Supplier<Issued<T>> source;
    private final InstantSource clock;
    private final Executor threads;

    /** The latest credential, or null before the first. This field and the following ones are guarded by this. */
    private @Nullable Issued<T> last;

    private Instant answered = Instant.MIN;
    private Instant due = Instant.MIN;

    /** The call to the source that is in progress, or else the last one. */
    private @Nullable CompletableFuture<T> fetch;

    private long second;
    private int fetchesInSecond;

    /**
     * Creates the cache, without asking the source yet.
     *
     * @param name the name of the credential in error messages, such as "the token for Consul"
     * @param source supplies the credential. It is called by one thread at a time, and may block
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
     * Returns the current credential. Waits for the source if there is no credential yet, or if it has expired.
     *
     * @throws StoreException if this method has to wait, and the source fails or does not answer within 60 s
     */
    public T get() {
        return await(present());
    }

    /**
     * Returns a replacement for a credential that the server has refused, and waits for the source if necessary.
     * Returns an equal credential if the source has no newer one. The source is asked at most
     * {@value #FETCHES_PER_SECOND_MAX} times a second.
     *
     * @throws StoreException if the source fails
     */
    public T instead(T refused) {
        return await(successor(refused));
    }

    /** Returns whether a call to the source is in progress, which can explain why a request is late. */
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
