package io.mandate.guard.kafka;

import static io.mandate.guard.kafka.GuardLog.LOG;

import io.mandate.election.spi.retry.Backoff;
import io.mandate.election.spi.retry.LogText;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Retries Kafka requests after transient failures, with randomised backoff, until a deadline. */
final class Retries {
    /**
     * The pauses between tries. They must grow beyond the time to start a session, or two writers could keep fencing
     * each other.
     */
    private static final Backoff BACKOFF = Backoff.between(Duration.ofMillis(100), Duration.ofSeconds(4));

    interface Step<T extends @Nullable Object> {
        T run() throws KafkaFailure;
    }

    private Retries() {}

    /**
     * Runs the step until it succeeds, and returns its result.
     *
     * @throws KafkaFailure the last failure, if it is permanent, the time is up, or the thread is interrupted
     */
    static <T extends @Nullable Object> T until(Deadline deadline, String resource, Step<T> step) throws KafkaFailure {
        for (int failures = 0; ; failures++) {
            try {
                return step.run();
            } catch (KafkaFailure failure) {
                long pauseNanos =
                        BACKOFF.pause(failures, ThreadLocalRandom.current()).toNanos();
                if (!failure.isTransient() || pauseNanos >= deadline.remainingNanos() || !sleep(pauseNanos)) {
                    throw failure;
                }
                LOG.info(
                        "kafka-retry resource={} cause=\"{}\"",
                        LogText.word(resource),
                        LogText.escaped(failure.getMessage()));
            }
        }
    }

    private static boolean sleep(long nanos) {
        try {
            TimeUnit.NANOSECONDS.sleep(nanos);
            return true;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
