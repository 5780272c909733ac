package io.mandate.election.internal.move;

import io.mandate.election.TermEndedException;
import io.mandate.election.internal.loop.RuntimeDriver;
import io.mandate.election.internal.origin.MoveRecord;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.spi.retry.Backoff;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes a move: tries it again after each failure of a store, until its timeout. Runs on a loop of its own. */
public final class Mover {
    private static final Logger LOG = LoggerFactory.getLogger(Mover.class);
    private static final Backoff PAUSES = Backoff.between(Duration.ofMillis(100), Duration.ofSeconds(5));

    private final MoveSettings move;
    private final RuntimeDriver runtime;
    private final Scheduler loop;
    private final SplittableRandom random;
    private final CompletableFuture<Boolean> result = new CompletableFuture<>();
    private @Nullable MoveAttempt attempt;
    private @Nullable Throwable lastFailure;
    private int failures;
    private boolean over;

    private Mover(MoveSettings move) {
        this.move = move;
        this.runtime = move.target().runtime();
        this.loop = runtime.openLoop("mandate-move");
        this.random = new SplittableRandom(
                runtime.seed() ^ move.name().hashCode() ^ loop.now().wallNanos());
    }

    /** Begins a move. The future says whether it was made now, and not before; cancelling it stops the move. */
    public static CompletableFuture<Boolean> start(MoveSettings move) {
        Mover mover = new Mover(move);
        mover.loop.execute(mover::begin);
        mover.loop.schedule(move.timeout().toNanos(), mover::timedOut);
        mover.result.whenComplete(
                (made, failure) -> mover.loop.execute(() -> mover.end(false, new CancellationException())));
        return mover.result;
    }

    private void begin() {
        if (!over) {
            MoveAttempt begun = new MoveAttempt(move, loop, random.nextLong());
            attempt = begun;
            begun.run()
                    .whenComplete((made, failure) -> loop.execute(() -> {
                        if (failure == null) {
                            succeeded(made);
                        } else {
                            failed(begun, Causes.unwrap(failure));
                        }
                    }));
        }
    }

    private void succeeded(Optional<MoveRecord> made) {
        made.ifPresent(arrival -> LOG.info(
                "election-moved election={} move={} from={} tokens-above={}",
                LogText.word(move.election()),
                LogText.word(move.name()),
                LogText.word(move.formerName()),
                arrival.floor()));
        end(made.isPresent(), null);
    }

    private void failed(MoveAttempt failed, Throwable failure) {
        boolean passing = failure instanceof StoreException || failure instanceof TermEndedException;
        if (over || !passing) {
            end(false, failure);
            return;
        }
        if (failures == 0) {
            LOG.warn(
                    "move-is-repeated election={} move={} cause=\"{}\"",
                    LogText.word(move.election()),
                    LogText.word(move.name()),
                    LogText.escaped(Causes.describe(failure)));
        }
        lastFailure = failure;
        long pauseNanos = PAUSES.pause(failures++, random).toNanos();
        failed.release().whenComplete((released, unused) -> loop.execute(() -> loop.schedule(pauseNanos, this::begin)));
    }

    private void timedOut() {
        List<String> awaited = attempt == null ? List.of() : attempt.awaited();
        String why = "a store does not answer, or the partitions have not drained";
        if (!awaited.isEmpty()) {
            why = "it has not got its turn in " + String.join(" and ", awaited)
                    + ", whose leader is still at work or whose store does not answer";
        } else if (lastFailure != null) {
            why = Causes.describe(lastFailure);
        }
        end(
                false,
                new StoreException("move '" + move.name() + "' of election " + move.election() + " was not done within "
                        + move.timeout() + ": " + why + "; make it again, with a longer timeout if a run takes longer,"
                        + " and without the old store if that is lost"));
    }

    /** The caller learns the result when the elections are released. */
    private void end(boolean made, @Nullable Throwable failure) {
        if (over) {
            return;
        }
        over = true;
        CompletableFuture<Void> released = attempt == null ? CompletableFuture.allOf() : attempt.release();
        released.whenComplete((done, unused) -> move.target().workers().execute(() -> {
            runtime.endLoop(loop);
            if (failure == null) {
                result.complete(made);
            } else {
                result.completeExceptionally(failure);
            }
        }));
    }
}
