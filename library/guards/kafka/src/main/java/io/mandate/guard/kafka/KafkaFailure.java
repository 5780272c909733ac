package io.mandate.guard.kafka;

import io.mandate.election.TermEndedException;
import io.mandate.election.guard.GuardException;
import io.mandate.election.spi.retry.Causes;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.OutOfOrderSequenceException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TransactionAbortableException;

/**
 * Wraps an exception from the guard's own Kafka clients, and tells whether a retry may succeed. It is a checked
 * exception, so that it cannot be confused with an exception from the user's guarded work.
 */
final class KafkaFailure extends Exception {
    private static final long serialVersionUID = 1L;
    private static final int CAUSES_MAX = 16;

    /**
     * The exceptions that mean that the producer has lost its id or its transaction, because of another producer, a
     * timeout, or the id's expiry.
     */
    private static final List<Class<?>> LOST_SESSION = List.of(
            ProducerFencedException.class,
            InvalidProducerEpochException.class,
            InvalidPidMappingException.class,
            InvalidTxnStateException.class,
            OutOfOrderSequenceException.class,
            TransactionAbortableException.class);

    /** Whether the fence topic has proved that the transaction was aborted, so that a retry is safe. */
    private final boolean aborted;

    private KafkaFailure(Throwable cause, boolean aborted) {
        super(Causes.describe(cause), cause);
        this.aborted = aborted;
    }

    /**
     * Runs Kafka requests and wraps their failures. A {@link GuardException} or {@link TermEndedException} passes
     * through unchanged, but a {@link BlockedException} is wrapped too.
     */
    static <T> T from(Supplier<T> requests) throws KafkaFailure {
        try {
            return requests.get();
        } catch (GuardException | TermEndedException refused) {
            throw refused;
        } catch (RuntimeException failed) {
            throw new KafkaFailure(failed, false);
        }
    }

    static void fromRunning(Runnable requests) throws KafkaFailure {
        from(() -> {
            requests.run();
            return true;
        });
    }

    /** Returns a copy of this commit failure that is marked as aborted, so that the write may be retried. */
    KafkaFailure provedAborted() {
        return new KafkaFailure(cause(), true);
    }

    Throwable cause() {
        Throwable cause = getCause();
        return cause == null ? this : cause;
    }

    /** Returns whether a retry with a new session may succeed. */
    boolean isTransient() {
        return !isDenied() && (aborted || has(RetriableException.class) || lostSession());
    }

    String remedy() {
        if (cause() instanceof BlockedException blocked) {
            return blocked.remedy();
        }
        if (isDenied()) {
            return "check the credentials, and the ACLs that docs/library/guards/kafka.md lists";
        }
        if (lostSession()) {
            return "use one guard for each resource, and raise transaction.timeout.ms if a write takes longer";
        }
        return isTransient()
                ? "check that the brokers answer and the topics exist; createTopic() creates the topic for fences"
                : "correct the record or the producer's setting";
    }

    private boolean isDenied() {
        return has(AuthenticationException.class) || has(AuthorizationException.class);
    }

    private boolean lostSession() {
        return LOST_SESSION.stream().anyMatch(this::has);
    }

    private boolean has(Class<?> kind) {
        return Stream.iterate(cause(), cause -> cause != null, Throwable::getCause)
                .limit(CAUSES_MAX)
                .anyMatch(kind::isInstance);
    }
}
