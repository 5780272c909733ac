package io.mandate.store.mongodb;

import com.mongodb.MongoException;
import com.mongodb.MongoInterruptedException;
import io.mandate.election.Term;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.OutcomeUnknownException;
import io.mandate.election.spi.retry.Backoff;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * The validated settings that {@link MongoGuard} and {@link MongoDocumentGuard} share, with their common exceptions and
 * retry pause.
 *
 * @param resource the resource's name in messages
 * @param timeout the timeout of a request, and of the wait for other writers
 */
record GuardOptions(String database, String resource, Duration timeout) {
    /** The default timeout. It is longer than a write should take, but short enough not to look like a hang. */
    static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(10);

    private static final Duration TIMEOUT_MIN = Duration.ofMillis(100);
    private static final Duration TIMEOUT_MAX = Duration.ofHours(1);
    private static final Backoff PAUSES = Backoff.between(Duration.ofMillis(4), Duration.ofMillis(100));

    GuardOptions {
        Majority.requireDatabase(database);
        if (timeout.compareTo(TIMEOUT_MIN) < 0 || timeout.compareTo(TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException("a timeout of " + timeout + " for the guard of " + resource
                    + " is not between " + TIMEOUT_MIN + " and " + TIMEOUT_MAX + ": choose another one");
        }
    }

    String reason(Throwable failure) {
        return Failures.reason(failure, database, timeout);
    }

    /** Returns the exception for a failed request that cannot have written the resource. */
    GuardException notWritten(Term term, MongoException failure) {
        if (failure instanceof MongoInterruptedException) {
            term.requireValid(Duration.ZERO);
        }
        return GuardException.nothingWritten(resource, reason(failure), failure);
    }

    OutcomeUnknownException unknown(RuntimeException failure) {
        return new OutcomeUnknownException(
                resource, reason(failure) + "; repeat the write if it was done by once(…), else read first", failure);
    }

    /** Pauses before a retry, for a random time so that two conflicting writers do not collide again. */
    void pause(Term term, int failuresBefore) {
        try {
            TimeUnit.NANOSECONDS.sleep(
                    PAUSES.pause(failuresBefore, ThreadLocalRandom.current()).toNanos());
        } catch (InterruptedException interrupted) {
            throw GuardException.unchecked(resource, term, interrupted);
        }
    }
}
