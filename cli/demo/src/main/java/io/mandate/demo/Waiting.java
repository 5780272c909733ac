package io.mandate.demo;

import io.grpc.StatusRuntimeException;
import io.mandate.election.store.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Waits for the next event of the demo, however long this machine takes. Prints what it is waiting for if that takes
 * long. Fails if a process ends that the demo still needs, or when the whole demo has taken too long. Confined to one
 * thread, unless stated otherwise.
 */
final class Waiting {
    /** A process of the demo. */
    interface Participant {
        String name();

        boolean isAlive();

        /** The last lines that it printed, which show why it has ended. */
        String lastLines();
    }

    /** Passes time. */
    @FunctionalInterface
    interface Pause {
        void millis(long millis) throws InterruptedException;
    }

    /**
     * For the whole demo: many times what it needs on a busy machine, and less than the usual limits of build servers.
     */
    static final Duration LIMIT = Duration.ofMinutes(10);

    private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long POLL_MILLIS = 5;
    private static final long SIGNAL_MILLIS_MAX = 200;

    private final Timeline timeline;
    private final LongSupplier clockNanos;
    private final Pause pause;
    private final long startNanos;
    private final List<Participant> needed = new CopyOnWriteArrayList<>();
    private volatile boolean stopping;

    Waiting(Timeline timeline) {
        this(timeline, System::nanoTime, TimeUnit.MILLISECONDS::sleep);
    }

    Waiting(Timeline timeline, LongSupplier clockNanos, Pause pause) {
        this.timeline = timeline;
        this.clockNanos = clockNanos;
        this.pause = pause;
        this.startNanos = clockNanos.getAsLong();
    }

    /** From now on, a wait fails if this process has ended. */
    void need(Participant participant) {
        needed.add(participant);
    }

    /** This process may end from now on. */
    void release(Participant participant) {
        needed.remove(participant);
    }

    /**
     * Waits until a poll finds a value.
     *
     * @param what what is awaited, for the message "still waiting for: …"
     * @throws DemoException if a needed process has ended, or the demo has taken too long
     * @throws InterruptedException also if this process was asked to end
     */
    <T> T forValue(String what, Supplier<Optional<T>> poll) throws InterruptedException {
        long sayNanos = clockNanos.getAsLong() + SILENT_NANOS;
        while (true) {
            Optional<T> found = poll.get();
            if (found.isPresent()) {
                return found.get();
            }
            requireAlive(what);
            requireTime(what);
            long nowNanos = clockNanos.getAsLong();
            if (nowNanos - sayNanos >= 0) {
                timeline.note("still waiting for: %s", what);
                sayNanos = nowNanos + REPEAT_NANOS;
            }
            pause.millis(POLL_MILLIS);
        }
    }

    /** As {@link #forValue}, for a condition. */
    void until(String what, BooleanSupplier condition) throws InterruptedException {
        forValue(what, () -> condition.getAsBoolean() ? Optional.of(true) : Optional.empty());
    }

    /** Waits for an answer of the store, and repeats the request while it fails. */
    <T> T answer(String what, Supplier<CompletableFuture<T>> question) throws InterruptedException {
        return forValue(what, asking(question));
    }

    /** A poll that repeats a request to the store and returns each answer once. */
    static <T> Supplier<Optional<T>> asking(Supplier<CompletableFuture<T>> question) {
        return new Asked<>(question);
    }

    /**
     * Requires that there is time left.
     *
     * @throws DemoException if the demo has taken too long
     */
    void requireTime(String what) {
        if (clockNanos.getAsLong() - startNanos >= LIMIT.toNanos()) {
            throw new DemoException("gave up after " + LIMIT.toMinutes() + " minutes, waiting for: " + what);
        }
    }

    /** Reports that this process was asked to end. Callable from any thread. */
    void stop() {
        stopping = true;
    }

    private void requireAlive(String what) throws InterruptedException {
        for (Participant participant : needed) {
            if (!participant.isAlive()) {
                // A terminal sends SIGINT to all processes, and this one may receive it last.
                pause.millis(SIGNAL_MILLIS_MAX);
                if (stopping) {
                    throw new InterruptedException("asked to end");
                }
                throw new DemoException(participant.name() + " ended unexpectedly, while the demo waited for: " + what
                        + ". Its last lines:\n" + participant.lastLines());
            }
        }
    }

    /** Repeats a request after each answer, and after each failure that may be temporary. */
    private static final class Asked<T> implements Supplier<Optional<T>> {
        /** Spares a store that is busy already. */
        private static final int POLLS_BETWEEN = 10;

        private final Supplier<CompletableFuture<T>> question;
        private @Nullable CompletableFuture<T> asked;
        private int pollsUntilNext;

        Asked(Supplier<CompletableFuture<T>> question) {
            this.question = question;
        }

        @Override
        public Optional<T> get() {
            if (asked == null && pollsUntilNext-- > 0) {
                return Optional.empty();
            }
            CompletableFuture<T> answer = asked == null ? question.get() : asked;
            asked = answer;
            if (!answer.isDone()) {
                return Optional.empty();
            }
            asked = null;
            pollsUntilNext = POLLS_BETWEEN;
            try {
                return Optional.of(answer.join());
            } catch (CompletionException failed) {
                if (failed.getCause() instanceof StoreException
                        || failed.getCause() instanceof StatusRuntimeException) {
                    return Optional.empty();
                }
                throw failed;
            }
        }
    }
}
