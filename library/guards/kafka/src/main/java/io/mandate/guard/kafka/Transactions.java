package io.mandate.guard.kafka;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.OutcomeUnknownException;
import io.mandate.guard.kafka.FenceRecord.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Implements fenced writes to one resource with Kafka transactions. Not thread-safe.
 *
 * <p>Kafka lets only the last caller of {@code initTransactions} commit under a transactional id. That gives mutual
 * exclusion but ignores fencing tokens: the last caller may be a stale leader. So the id serves as a lock that any
 * process can take over, and the fence in the fence topic decides who may write:
 *
 * <ol>
 *   <li>Read the fence, and give up if it refuses the term. This only avoids fencing the current leader's producer.
 *   <li>Call {@code initTransactions}. When it returns, every earlier transaction is committed or aborted.
 *   <li>Read the fence topic to its end, and check the term against the fence. Safety rests on this check.
 *   <li>Write the fence in each transaction. If it commits, nobody has done step 2 since, so the check still held. A
 *       transaction begins only when the {@link Markers} of the earlier ones have arrived.
 *   <li>After any failure, begin again with a new producer.
 * </ol>
 */
final class Transactions {
    /** How long a timed-out read may be resumed. Later, starting again from a newer index is probably faster. */
    private static final Duration UNFINISHED_KEPT = Duration.ofMinutes(30);

    private final Clients clients;
    private final FenceTopic topic;
    private final String resource;
    private final Duration timeout;

    private @Nullable Session session;

    /**
     * A read of the fence topic that has timed out. The next attempt resumes it, so that even a long topic is
     * eventually read to its end.
     */
    private record Unfinished(Reading reading, Deadline expiry) {}

    private @Nullable Unfinished unfinished;

    /**
     * Whether the session's cached fence has refused a term. It must then be read again before another term writes,
     * because an operator may have changed the fence since.
     */
    private boolean fenceMayBeStale;

    Transactions(Clients clients, FenceTopic topic, String resource, Duration timeout) {
        this.clients = clients;
        this.topic = topic;
        this.resource = resource;
        this.timeout = timeout;
    }

    /** Performs steps 1 to 3 of the class comment, and returns the state on which the next {@link #commit} builds. */
    ResourceState admit(Term term, Deadline deadline) throws KafkaFailure {
        term.requireValid(Duration.ZERO);
        Session current = session;
        if (current == null || (fenceMayBeStale && !current.state().isOf(term))) {
            current = KafkaFailure.from(() -> {
                beginSessionIf(deadline, seen -> {
                    seen.fence().admit(resource, term);
                    return true;
                });
                return Objects.requireNonNull(session);
            });
        }
        try {
            current.state().latest().fence().admit(resource, term);
            return current.state();
        } catch (GuardException refused) {
            // Keep the session, because the current leader may be using this guard too.
            fenceMayBeStale = true;
            throw refused;
        }
    }

    /**
     * Checks the term against the fence without starting a session (step 1 of the class comment). Unlike the other
     * methods, it may run during a write.
     */
    void requireAdmitted(Term term, Deadline deadline) throws KafkaFailure {
        KafkaFailure.fromRunning(() -> {
            try (FenceLog log = FenceLog.open(clients, topic, deadline)) {
                long stableEnd = log.stableEnd(deadline);
                Reading reading = newReading(log, stableEnd, deadline);
                log.read(reading, stableEnd, deadline);
                reading.state().latest().fence().admit(resource, term);
            }
        });
    }

    /**
     * Reads the fence topic up to the first open transaction, and begins a new session if the fence that was read
     * passes the test. That fence is committed, but may not be the latest.
     *
     * @return the last fence that it has read
     */
    private FenceRecord beginSessionIf(Deadline deadline, Predicate<FenceRecord> wanted) {
        FenceLog log = FenceLog.open(clients, topic, deadline);
        boolean handedOver = false;
        try {
            long stableEnd = log.stableEnd(deadline);
            Reading reading = takeUnfinished(log).orElseGet(() -> newReading(log, stableEnd, deadline));
            try {
                log.read(reading, stableEnd, deadline);
                if (wanted.test(reading.state().latest())) {
                    endSession();
                    session = Session.begin(clients, log, reading, deadline);
                    handedOver = true;
                }
            } catch (TimeoutException late) {
                unfinished = new Unfinished(reading, Deadline.after(UNFINISHED_KEPT));
                throw late;
            }
            return reading.state().latest();
        } finally {
            if (!handedOver) {
                log.close();
            }
        }
    }

    private Optional<Reading> takeUnfinished(FenceLog log) {
        Optional<Reading> reading = Optional.ofNullable(unfinished)
                .filter(kept -> !kept.expiry().hasPassed())
                .map(Unfinished::reading)
                .filter(kept -> kept.index().topicId().equals(log.topicId()));
        unfinished = null;
        return reading;
    }

    /**
     * Starts a read of the fence topic from the latest stored index. The search for that index gets half of the
     * remaining time, so that a short timeout leaves some for the read.
     */
    private Reading newReading(FenceLog log, long stableEnd, Deadline deadline) {
        TopicIndex index = new TopicIndex(log.topicId());
        try {
            index = log.latestIndex(
                    index, stableEnd, Deadline.after(deadline.remaining().dividedBy(2)));
        } catch (TimeoutException late) {
            // Without an index, the read starts at the topic's first offset.
        }
        return new Reading(topic, resource, index);
    }

    /**
     * Writes the draft and the fence in one transaction (step 4 of the class comment).
     *
     * @param operations records for the fence topic
     * @throws KafkaFailure if nothing was written
     */
    void commit(Term term, KafkaDraft<?, ?> draft, List<ProducerRecord<byte[], byte[]>> operations, Deadline deadline)
            throws KafkaFailure {
        Session current = Objects.requireNonNull(session);
        Fence fence = current.state().latest().fence().admit(resource, term);
        FenceRecord next = current.next(fence);

        boolean usable = false;
        KafkaFailure commitFailure;
        try {
            Session.Sent sent = KafkaFailure.from(() -> {
                List<ProducerRecord<byte[], byte[]>> records = current.prepare(draft, deadline);
                List<ProducerRecord<byte[], byte[]>> own = current.own(operations, next, deadline);
                return current.send(records, draft.offsets(), own, deadline);
            });
            term.requireValid(Duration.ZERO);
            try {
                KafkaFailure.fromRunning(() -> current.commit(sent));
                usable = !current.isExhausted();
                return;
            } catch (KafkaFailure failure) {
                commitFailure = failure;
            }
        } finally {
            if (!usable) {
                endSession();
            }
        }
        resolve(next, commitFailure);
    }

    /**
     * Finds out the outcome of a commit that reported a failure. Returns normally if it took effect, and otherwise
     * throws.
     */
    private void resolve(FenceRecord sent, KafkaFailure commitFailure) throws KafkaFailure {
        Deadline deadline = Deadline.after(timeout);
        Outcome outcome;
        try {
            outcome = Retries.until(deadline, resource, () -> KafkaFailure.from(() -> outcomeOf(sent, deadline)));
        } catch (KafkaFailure | GuardException unread) {
            OutcomeUnknownException unknown =
                    unknown(commitFailure, "the fence was not read (" + unread.getMessage() + ")");
            unknown.addSuppressed(unread);
            throw unknown;
        }
        if (outcome == Outcome.FORGOTTEN) {
            throw unknown(commitFailure, "at least " + FenceRecord.WRITERS_MAX + " other producers have written since");
        }
        if (outcome != Outcome.COMMITTED) {
            throw commitFailure.provedAborted();
        }
    }

    private Outcome outcomeOf(FenceRecord sent, Deadline deadline) {
        endSession();
        // If the commit is not visible yet, start a new session. The commit may still be in flight, and only a new
        // session ensures that it never takes effect.
        return beginSessionIf(deadline, seen -> seen.outcomeOf(sent) == Outcome.NOT_REACHED)
                .outcomeOf(sent);
    }

    private OutcomeUnknownException unknown(KafkaFailure commitFailure, String why) {
        return new OutcomeUnknownException(
                resource,
                "its commit failed (" + commitFailure.getMessage() + "), and " + why
                        + "; repeat it by once(…), or call fence(…) and then read the topic or the offsets",
                commitFailure.cause());
    }

    void endSession() {
        Session ending = session;
        session = null;
        fenceMayBeStale = false;
        if (ending != null) {
            ending.close();
        }
    }
}
