package io.mandate.election.internal.moves;

import io.mandate.election.TermEndedException;
import io.mandate.election.internal.elections.loop.RuntimeDriver;
import io.mandate.election.internal.elections.origin.MovePhase;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.spi.retry.Backoff;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a move of elections to another store or name. It retries the {@link MoveAttempt} after failures of a store until
 * the timeout. Once an attempt has succeeded, it runs the {@link Drain}, which waits for locks that are still held in
 * the source. The drain may continue after the caller has its result, as long as both stores are open. Runs on its own
 * event loop.
 */
public final class Mover {
    private static final Logger LOG = LoggerFactory.getLogger(Mover.class);
    private static final Backoff PAUSES = Backoff.between(Duration.ofMillis(100), Duration.ofSeconds(5));
    private static final Backoff ROUNDS = Backoff.between(Duration.ofMillis(50), Duration.ofSeconds(1));

    /**
     * The extra time beyond its timeout for a move that has closed its source, because giving up would no longer
     * restore anything.
     */
    private static final long GRACE_NANOS = 10_000_000_000L;

    /**
     * How long a caller that follows the move waits for the drain. The wait is short, because the caller's jobs have no
     * leader until the caller joins their election.
     */
    private static final long DRAIN_NANOS_IF_FOLLOWED = 3_000_000_000L;

    private static final long PROGRESS_NANOS = 10_000_000_000L;

    private final MoveSettings move;
    private final RuntimeDriver runtime;
    private final Scheduler loop;
    private final SplittableRandom random;
    private final SourceHolders longHolders;
    private final Drain drain;
    private final CompletableFuture<Boolean> result = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private @Nullable MoveAttempt attempt;
    private @Nullable Throwable lastFailure;
    private int failures;
    private int rounds;
    private volatile MovePhase phase = MovePhase.NOT_BEGUN;
    private boolean arrived;
    private boolean madeNow;
    private boolean over;

    private Mover(MoveSettings move) {
        this.move = move;
        this.runtime = move.target().runtime();
        this.loop = runtime.openLoop("mandate-move");
        this.random = new SplittableRandom(
                runtime.seed() ^ move.name().hashCode() ^ loop.now().wallNanos());
        this.longHolders = new SourceHolders(move, loop);
        this.drain = new Drain(move, loop);
    }

    /** Begins a move. */
    public static Mover start(MoveSettings move) {
        Mover mover = new Mover(move);
        mover.loop.execute(mover::begin);
        mover.loop.schedule(
                move.timeout().toNanos(),
                () -> mover.loop.schedule(
                        mover.phase.compareTo(MovePhase.SOURCE_CLOSED) >= 0 ? GRACE_NANOS : 0, mover::timedOut));
        mover.loop.schedule(PROGRESS_NANOS, mover::reportProgress);
        mover.result.whenComplete((made, failure) -> {
            if (failure != null) {
                mover.stop();
            }
        });
        return mover;
    }

    /**
     * Completes with true if this mover made the move, and with false if the move had been made before. Cancelling the
     * future stops the move.
     */
    public CompletableFuture<Boolean> result() {
        return result;
    }

    boolean hasEnded() {
        return ended.isDone();
    }

    /** Stops the move. The future completes when the mover has released its elections in both stores. */
    CompletableFuture<Void> stop() {
        loop.execute(() -> end(new CancellationException()));
        return ended;
    }

    private void begin() {
        if (!over) {
            MoveAttempt begun = new MoveAttempt(move, loop, random.nextLong(), longHolders, next -> phase = next);
            attempt = begun;
            begun.run()
                    .whenComplete((names, failure) -> loop.execute(() -> {
                        if (failure == null) {
                            arrived(names);
                            CompletableFuture.allOf(begun.release(), longHolders.close())
                                    .whenComplete((released, _) -> loop.execute(this::drain));
                        } else {
                            failed(begun, Causes.unwrap(failure));
                        }
                    }));
        }
    }

    private void arrived(List<NameMove> names) {
        arrived = true;
        phase = MovePhase.DRAINING;
        madeNow = !names.isEmpty();
        failures = 0;
        if (move.isFollowed()) {
            loop.schedule(DRAIN_NANOS_IF_FOLLOWED, () -> returnWhileDraining(LOG::info));
        }
        // An unused source only gets a warning, because the same settings also start the application in a fresh
        // environment.
        if (madeNow && names.stream().allMatch(NameMove::comesFromUnusedStore)) {
            LOG.warn(
                    "move-from-unused-store move={} store=\"{}\" remedy=\"{}\"",
                    LogText.word(move.name()),
                    LogText.escaped(move.sourceStore().guarantees().store()),
                    "none in a new environment. If the old instances use another store, each lock can have two holders"
                            + " now: make a move with a new name, and with that store as its source");
        }
        names.forEach(name -> LOG.info(
                "election-moved election={} move={} from={} tokens-above={}",
                LogText.word(name.target().name()),
                LogText.word(move.name()),
                LogText.word(name.source().name()),
                name.arrival().floor()));
    }

    private void failed(MoveAttempt failed, Throwable failure) {
        boolean passing = failure instanceof StoreException || failure instanceof TermEndedException;
        if (over || !passing) {
            end(failure);
            return;
        }
        long pauseNanos = pauseAfter(failure, 0);
        failed.release().whenComplete((released, _) -> loop.execute(() -> loop.schedule(pauseNanos, this::begin)));
    }

    /**
     * Records a failure, and returns the pause in nanoseconds before the next try.
     *
     * @param ordinary how many failures pass without a warning
     */
    private long pauseAfter(Throwable failure, int ordinary) {
        if (failures == ordinary) {
            LOG.warn(
                    "move-is-repeated election={} move={} cause=\"{}\"",
                    LogText.word(move.elections()),
                    LogText.word(move.name()),
                    LogText.escaped(Causes.describe(failure)));
        }
        lastFailure = failure;
        return PAUSES.pause(failures++, random).toNanos();
    }

    private void drain() {
        if (over || move.sourceStore().isClosed() || move.targetStore().isClosed()) {
            end(null);
            return;
        }
        drain.round()
                .whenComplete((drained, failure) -> loop.execute(() -> {
                    if (failure == null && drained) {
                        if (drain.hasSearched()) {
                            LOG.info(
                                    "move-complete move={} names={} consequence=\"the former store is not needed\"",
                                    LogText.word(move.name()),
                                    LogText.word(move.elections()));
                        }
                        end(null);
                        return;
                    }
                    rounds++;
                    // A few failures are normal: a write fails now and then if another process drains too.
                    loop.schedule(
                            failure == null
                                    ? ROUNDS.pause(rounds, random).toNanos()
                                    : pauseAfter(Causes.unwrap(failure), 3),
                            this::drain);
                }));
    }

    private void returnWhileDraining(BiConsumer<String, Object[]> log) {
        if (!over && !result.isDone()) {
            log.accept("move-awaits-holders move={} held={} remedy=\"{}\"", new Object[] {
                LogText.word(move.name()),
                LogText.word(drain.describe()),
                "keep the former store and the move's settings until a process logs move-complete for these names,"
                        + " and the old instances have stopped"
            });
            move.target().workers().execute(() -> result.complete(madeNow));
        }
    }

    private void reportProgress() {
        if (!over && !result.isDone()) {
            LOG.info(
                    "move-progress move={} phase={} state=\"{}\"",
                    LogText.word(move.name()),
                    phase.name().toLowerCase(Locale.ROOT).replace('_', '-'),
                    LogText.escaped(awaited().orElseGet(this::describeFailure)));
            loop.schedule(PROGRESS_NANOS, this::reportProgress);
        }
    }

    /** Says what the move is waiting for; empty if it only waits for a store to answer. */
    private Optional<String> awaited() {
        if (longHolders.isSearching() || drain.isSearching()) {
            return Optional.of(
                    "it is still searching " + move.sourceStore().guarantees().store()
                            + " for held locks, as store-scan-is-slow in the log shows");
        }
        List<String> awaited = Stream.of(
                        attempt == null ? List.<String>of() : attempt.awaited(),
                        arrived ? drain.awaited() : longHolders.awaited())
                .flatMap(List::stream)
                .toList();
        return awaited.isEmpty()
                ? Optional.empty()
                : Optional.of("it is still waiting for " + String.join(" and ", awaited)
                        + ", whose holder is still at work or whose store does not answer");
    }

    private String describeFailure() {
        return lastFailure == null ? "a store does not answer" : Causes.describe(lastFailure);
    }

    private void timedOut() {
        if (arrived) {
            returnWhileDraining(LOG::warn);
            return;
        }
        Optional<String> awaited = awaited();
        String effect = phase == MovePhase.SOURCE_CLOSED
                ? "the old store may be closed already, so that no job runs: make the move again at once"
                : "this attempt has changed nothing, so make the move again";
        String remedy = awaited.isPresent()
                ? ", with a longer timeout"
                : " when both stores answer. Omit the old store only if it is lost for good";
        end(new StoreException("move '" + move.name() + "' of " + move.elections() + " was not done within "
                + move.timeout() + ": " + awaited.orElseGet(this::describeFailure) + "; " + effect + remedy));
    }

    /** Ends the mover. The caller gets the result only after the elections are released. */
    private void end(@Nullable Throwable failure) {
        if (over) {
            return;
        }
        over = true;
        CompletableFuture<Void> released = attempt == null ? CompletableFuture.allOf() : attempt.release();
        CompletableFuture.allOf(released, longHolders.close(), drain.close())
                .whenComplete((done, _) -> move.target().workers().execute(() -> {
                    runtime.endLoop(loop);
                    ended.complete(null);
                    if (failure == null) {
                        result.complete(madeNow);
                    } else {
                        result.completeExceptionally(failure);
                    }
                }));
    }
}
