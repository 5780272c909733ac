package io.mandate.election.internal.elections.candidacy;

import io.mandate.election.internal.time.Moment;
import io.mandate.election.spi.retry.Backoff;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Times the store requests of a {@link Candidacy}: its regular polls, and retries with backoff. It also numbers the
 * requests, so that late answers from an earlier state are ignored. One request is in flight at a time, and the driver
 * reports an answer or a failure for each. Confined to its candidacy.
 */
final class RequestClock {
    private static final Backoff RETRIES = Backoff.between(Duration.ofMillis(20), Duration.ofMillis(1_280));
    /**
     * The number of steps into which a poll interval is divided. The poll times of all candidates of a process are
     * rounded to these steps, so that their polls are sent in batches.
     */
    private static final int POLL_STEPS = 8;

    private final CandidacyOptions options;
    private final RandomGenerator random;
    private long attempts;
    /** The number of the last attempt that was sent in an earlier state. Answers up to this number are ignored. */
    private long staleAttempts;
    /** The attempt under way; 0 for none. */
    private long pending;
    /** Whether a change was reported while a request was in flight, so that the next request must follow at once. */
    private boolean repeat;

    private int failuresInARow;
    private Optional<Moment> due = Optional.empty();

    RequestClock(CandidacyOptions options, RandomGenerator random) {
        this.options = options;
        this.random = random;
    }

    /** Starts over for a new state, whose first request is due at the given moment. */
    void restart(Moment first) {
        stop();
        failuresInARow = 0;
        due = Optional.of(first);
    }

    /** Starts over for a new state that sends no request. Answers to earlier requests no longer count. */
    void stop() {
        staleAttempts = attempts;
        pending = 0;
        repeat = false;
        due = Optional.empty();
    }

    /** Sends nothing until {@link #at} says when; answers still count. */
    void pause() {
        due = Optional.empty();
    }

    void at(Moment when) {
        due = Optional.of(when);
    }

    /** Whether a request is under way. */
    boolean isPending() {
        return pending != 0;
    }

    /** Whether this attempt was sent in the present state. */
    boolean counts(long attempt) {
        return attempt > staleAttempts;
    }

    /**
     * Notes an answer, and schedules the next poll: at once if a change was reported meanwhile, and otherwise after the
     * poll interval.
     */
    void answered(long attempt, Moment now) {
        failuresInARow = 0;
        if (attempt >= pending) {
            pending = 0;
        }
        due = Optional.of(repeat ? now : rounded(now.plusNanos(spread(options.pollNanos()))));
        repeat = false;
    }

    /** Notes a failed attempt, and schedules a retry with exponential backoff. */
    void failed(long attempt, Moment now) {
        if (attempt == pending) {
            pending = 0;
            due = Optional.of(now.plusNanos(
                    RETRIES.pauseAroundBound(failuresInARow++, random).toNanos()));
        }
    }

    /** The queue may have changed: the next request is due now, or after the answer to the request in flight. */
    void changed(Moment now) {
        if (pending == 0) {
            due = Optional.of(now);
        } else {
            repeat = true;
        }
    }

    /** The number of the attempt to send now; empty if none is due. */
    Optional<Long> takeDue(Moment now) {
        if (due.isEmpty() || due.get().nanosSince(now) > 0) {
            return Optional.empty();
        }
        attempts++;
        pending = attempts;
        due = Optional.empty();
        return Optional.of(attempts);
    }

    /** When the next request is due. */
    Optional<Moment> due() {
        return due;
    }

    /** Returns the moment one poll interval from now, with jitter. */
    Moment nextPoll(Moment now) {
        return now.plusNanos(spread(options.pollNanos()));
    }

    private Moment rounded(Moment when) {
        long stepNanos = Math.max(1, options.pollNanos() / POLL_STEPS);
        return when.plusNanos(-Math.floorMod(when.monotonicNanos(), stepNanos));
    }

    /** Adds a jitter of 25% in either direction, so that processes do not all poll at the same moment. */
    private long spread(long nanos) {
        return (long) (nanos * random.nextDouble(0.75, 1.25));
    }
}
