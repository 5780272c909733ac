package io.mandate.guard.kafka;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * A point in time on the monotonic clock, with methods that wait until then at most. Timeouts and interrupts are thrown
 * as the Kafka client's own exceptions, so that callers handle both sources alike.
 */
record Deadline(long atNanos) {
    static Deadline after(Duration timeout) {
        return new Deadline(System.nanoTime() + timeout.toNanos());
    }

    /** This deadline, or the end of the timeout if that comes first. */
    Deadline atMost(Duration timeout) {
        return remainingNanos() <= timeout.toNanos() ? this : after(timeout);
    }

    long remainingNanos() {
        return Math.max(0, atNanos - System.nanoTime());
    }

    Duration remaining() {
        return Duration.ofNanos(remainingNanos());
    }

    boolean hasPassed() {
        return remainingNanos() == 0;
    }

    void sleep() {
        try {
            TimeUnit.NANOSECONDS.sleep(remainingNanos());
        } catch (InterruptedException interrupted) {
            throw new InterruptException(interrupted);
        }
    }

    <T> T await(Future<T> answer) {
        try {
            return answer.get(remainingNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof KafkaException asItIs ? asItIs : new KafkaException(failed.getCause());
        } catch (java.util.concurrent.TimeoutException late) {
            throw new TimeoutException("Kafka did not answer in time", late);
        } catch (InterruptedException interrupted) {
            throw new InterruptException(interrupted);
        }
    }
}
