package io.mandate.election.spi;

import io.mandate.election.Term;
import io.mandate.election.spi.retry.LogText;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Extends a {@link TimedLock} while guarded work runs past the lock's end. The steps are short, so a holder that dies
 * or freezes is replaced at the end that it has asked for, or one step after its last extension. Thread-safe.
 */
final class Overtime {
    private static final Logger LOG = LoggerFactory.getLogger(Overtime.class);

    /** How many times its own length a lock lasts at most, so that a holder that hangs is replaced too. */
    private static final int LENGTHS_MAX = 10;

    /** The longest extension at a time. It equals the default TTL of an election. */
    private static final Duration STEP_MAX = Duration.ofSeconds(5);

    /** How often the lock is looked at in one step. It is extended at every second look. */
    private static final int LOOKS = 5;

    private final Term term;
    private final InstantSource clock;
    private final Consumer<Instant> moveEnd;
    private final Duration length;
    private final Duration step;
    private final Instant last;

    /** @param length for how long the lock was acquired */
    Overtime(Term term, InstantSource clock, Duration length, Consumer<Instant> moveEnd) {
        this.term = term;
        this.clock = clock;
        this.moveEnd = moveEnd;
        this.length = length;
        this.step = length.dividedBy(2).compareTo(STEP_MAX) < 0 ? length.dividedBy(2) : STEP_MAX;
        // A lock of centuries gets no overtime, whose end could not be represented.
        boolean isEndless = length.compareTo(ChronoUnit.CENTURIES.getDuration()) > 0;
        this.last = term.deadline().plus(length.multipliedBy(isEndless ? 0 : LENGTHS_MAX - 1));
    }

    /** Starts to extend the lock when it needs that, and returns the action that stops it. */
    Runnable start() {
        CountDownLatch stopped = new CountDownLatch(1);
        Thread extender = new Thread(() -> extendUntil(stopped), "mandate-lock-overtime");
        extender.setDaemon(true);
        extender.start();
        return stopped::countDown;
    }

    private void extendUntil(CountDownLatch stopped) {
        boolean hasWarned = false;
        try {
            while (!stopped.await(step.dividedBy(LOOKS).toNanos(), TimeUnit.NANOSECONDS)
                    && !term.remaining().isZero()) {
                if (extendIfDue() && !hasWarned) {
                    hasWarned = true;
                    LOG.warn(
                            "lock-too-short election={} length={} consequence=\"this run extends its lock until {} at"
                                    + " most, because the run before it has not finished within the lock\""
                                    + " remedy=\"raise lockAtMostFor\"",
                            LogText.word(term.election()),
                            length,
                            last);
                }
            }
        } catch (InterruptedException shutDown) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns whether the lock was about to end. */
    private boolean extendIfDue() {
        Duration reserve = step.minus(step.dividedBy(LOOKS).multipliedBy(3).dividedBy(2));
        if (term.remaining().compareTo(reserve) > 0 || !term.deadline().isBefore(last)) {
            return false;
        }
        Instant next = clock.instant().plus(step);
        try {
            moveEnd.accept(next.isBefore(last) ? next : last);
        } catch (TimedLockException storeFailed) {
            LOG.debug("lock-not-extended cause=\"{}\"", LogText.escaped(storeFailed.getMessage()));
        }
        return true;
    }
}
