package io.mandate.guard.kafka;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.OutcomeUnknownException;
import io.mandate.guard.kafka.FenceRecord.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * The protocol of one resource. Not thread-safe.
 *
 * <p>Kafka lets only the last caller of {@code initTransactions} commit under a transactional id. That gives mutual
 * exclusion, but knows no tokens: a stale leader may be the last. So the id serves as a lock that anybody can break,
 * and the fence decides who may use it:
 *
 * <ol>
 *   <li>Read the fence, and give up if it refuses the term. This only spares the rightful leader a new session.
 *   <li>Call {@code initTransactions}. When it returns, every earlier transaction is committed or aborted.
 *   <li>Read the fence to the end, and compare. This decides.
 *   <li>Write the fence in each transaction. If it commits, nobody has done step 2 since, so the comparison held.
 *   <li>After any failure, begin again with a new producer.
 * </ol>
 */
final class Transactions {
    private final Clients clients;
    private final FenceTopic topic;
    private final String resource;
    private final Duration timeout;

    private @Nullable Session session;

    /** The session's copy of the fence has refused a term, and an operator may have changed the fence since. */
    private boolean doubted;

    Transactions(Clients clients, FenceTopic topic, String resource, Duration timeout) {
        this.clients = clients;
        this.topic = topic;
        this.resource = resource;
        this.timeout = timeout;
    }

    /** Steps 1 to 3. The state is the one that the next {@link #commit} builds on. */
    ResourceState admit(Term term, Deadline deadline) throws KafkaFailure {
        term.requireValid(Duration.ZERO);
        Session current = session;
        if (current == null || (doubted && !current.state().isOf(term))) {
            current = KafkaFailure.from(() -> {
                try (FenceReader reader = openAdmitting(term, deadline)) {
                    endSession();
                    return Session.begin(clients, reader, deadline);
                }
            });
            session = current;
        }
        try {
            current.state().latest().fence().admit(resource, term);
            return current.state();
        } catch (GuardException refused) {
            // The session stays, because the rightful leader may share this guard.
            doubted = true;
            throw refused;
        }
    }

    /** Step 1 alone. Unlike the other methods, it may run during a write. */
    void requireAdmitted(Term term, Deadline deadline) throws KafkaFailure {
        KafkaFailure.fromRunning(() -> openAdmitting(term, deadline).close());
    }

    private FenceReader openAdmitting(Term term, Deadline deadline) {
        FenceReader reader = FenceReader.open(clients, topic, resource, deadline);
        try {
            reader.readStable(deadline).latest().fence().admit(resource, term);
            return reader;
        } catch (RuntimeException | Error failed) {
            reader.close();
            throw failed;
        }
    }

    /**
     * Step 4.
     *
     * @param operations records for the fence topic
     * @throws KafkaFailure if nothing was written
     */
    void commit(Term term, KafkaDraft<?, ?> draft, List<ProducerRecord<byte[], byte[]>> operations, Deadline deadline)
            throws KafkaFailure {
        Session current = Objects.requireNonNull(session);
        Fence fence = current.state().latest().fence().admit(resource, term);
        FenceRecord next = current.next(fence);
        List<ProducerRecord<byte[], byte[]>> own = new ArrayList<>(operations);
        own.add(current.state().recordOf(next));

        boolean committed = false;
        KafkaFailure doubt;
        try {
            KafkaFailure.fromRunning(() -> current.send(draft, own, deadline));
            term.requireValid(Duration.ZERO);
            try {
                KafkaFailure.fromRunning(() -> current.commit(own));
                committed = true;
                return;
            } catch (KafkaFailure failure) {
                doubt = failure;
            }
        } finally {
            if (!committed) {
                endSession();
            }
        }
        resolve(next, doubt);
    }

    /** Returns if the commit took effect after all. */
    private void resolve(FenceRecord sent, KafkaFailure doubt) throws KafkaFailure {
        Deadline deadline = Deadline.after(timeout);
        Outcome outcome;
        try {
            outcome = Retries.until(deadline, resource, () -> KafkaFailure.from(() -> outcomeOf(sent, deadline)));
        } catch (KafkaFailure | GuardException unread) {
            OutcomeUnknownException unknown = unknown(doubt, "the fence was not read (" + unread.getMessage() + ")");
            unknown.addSuppressed(unread);
            throw unknown;
        }
        if (outcome == Outcome.FORGOTTEN) {
            throw unknown(doubt, "at least " + FenceRecord.WRITERS_MAX + " other producers have written since");
        }
        if (outcome != Outcome.COMMITTED) {
            throw doubt.provedAborted();
        }
    }

    private Outcome outcomeOf(FenceRecord sent, Deadline deadline) {
        endSession();
        try (FenceReader reader = FenceReader.open(clients, topic, resource, deadline)) {
            Outcome seen = reader.readStable(deadline).latest().outcomeOf(sent);
            if (seen != Outcome.NOT_REACHED) {
                return seen;
            }
            // The commit may still be on its way. Only a new session makes sure that it never arrives.
            session = Session.begin(clients, reader, deadline);
            return session.state().latest().outcomeOf(sent);
        }
    }

    private OutcomeUnknownException unknown(KafkaFailure doubt, String why) {
        return new OutcomeUnknownException(
                resource,
                "its commit failed (" + doubt.getMessage() + "), and " + why
                        + "; repeat it by once(…), or call fence(…) and then read the topic or the offsets",
                doubt.cause());
    }

    void endSession() {
        Session ending = session;
        session = null;
        doubted = false;
        if (ending != null) {
            ending.close();
        }
    }
}
