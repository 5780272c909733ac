package io.mandate.guard.kafka;

import static io.mandate.guard.kafka.Resource.term;
import static io.mandate.guard.kafka.Resource.throwing;
import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Term;
import io.mandate.election.TermEndedException;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.OutcomeUnknownException;
import io.mandate.election.guard.StaleTokenException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The caller is told the truth, whatever becomes of a commit. */
@Tag("servers")
@ExtendWith(Cluster.Shared.class)
class FailedCommitTest {
    private final Cluster cluster;
    private final Resource resource;
    private final Interleaving steps = new Interleaving();

    FailedCommitTest(Cluster cluster) {
        this.cluster = cluster;
        this.resource = new Resource(cluster);
    }

    @AfterEach
    void closeGuards() {
        resource.close();
    }

    @Test
    void aCommitWhoseAnswerIsLostReturnsAndIsNotRepeated() {
        steps.after("commitTransaction", throwing(new TimeoutException("no answer")));
        KafkaGuard<String, String> guard = resource.open(steps);

        guard.update(term(1), resource.sending("one"));
        guard.update(term(1), resource.sending("two"));

        assertThat(resource.entries()).containsExactly("one", "two");
    }

    @Test
    void aCommitThatTookEffectReturnsThoughItsRepetitionIsRefusedAsFenced() {
        steps.after("commitTransaction", () -> {
            resource.open().update(term(2), resource.sending("new"));
            throw new ProducerFencedException("there is a newer producer");
        });

        resource.open(steps).update(term(1), resource.sending("old"));

        assertThat(resource.entries()).containsExactly("old", "new");
    }

    /** The first producer cannot be closed, and so stands for a request that is still on its way. */
    private void delayTheCommit() {
        steps.before("commitTransaction", () -> {
            steps.before("close", throwing(new KafkaException("not closed")));
            throw new TimeoutException("no answer");
        });
    }

    @Test
    void aDelayedCommitThatArrivesAfterTheWorkWasRepeatedIsRefused() {
        delayTheCommit();

        resource.open(steps).update(term(1), resource.sending("one"));

        try (Producer<byte[], byte[]> first = steps.producers.get(0)) {
            assertThatThrownBy(first::commitTransaction).isInstanceOf(KafkaException.class);
        }
        assertThat(resource.entries()).containsExactly("one");
    }

    @Test
    void aDelayedCommitThatArrivesAfterTheFirstLookAtTheFenceIsNotRepeated() {
        delayTheCommit();
        steps.after(
                "initTransactions",
                () -> steps.before(
                        "initTransactions", () -> steps.producers.get(0).commitTransaction()));

        resource.open(steps).update(term(1), resource.sending("one"));

        steps.producers.get(0).close();
        assertThat(steps.isDone()).isTrue();
        assertThat(resource.entries()).containsExactly("one");
    }

    @Test
    void theOutcomeIsUnknownIfTheFenceCannotBeReadAndOnceThenFindsIt() {
        steps.after("commitTransaction", () -> {
            steps.before("listOffsets", throwing(new TopicAuthorizationException("not authorized")));
            throw new TimeoutException("no answer");
        });
        KafkaGuard<String, String> guard = resource.open(steps);

        assertThatThrownBy(() -> guard.once(term(1), "7", resource.sending("one")))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContainingAll("no answer", "not authorized", "once");

        assertThat(guard.once(term(1), "7", resource.sending("again"))).isEqualTo("one");
        assertThat(resource.entries()).containsExactly("one");
    }

    @Test
    void aTransactionThatTheBrokerHasTimedOutIsWrittenAgainByANewProducer() {
        String id = resource.transactionalId();
        steps.before(
                "commitTransaction",
                () -> eventually(
                        "the broker has aborted",
                        () -> Cluster.await(cluster.admin
                                                .describeTransactions(List.of(id))
                                                .description(id))
                                        .state()
                                == TransactionState.COMPLETE_ABORT));

        resource.open(cluster.guard(resource.name, Map.of("transaction.timeout.ms", 1_000)), steps)
                .update(term(1), resource.sending("one"));

        assertThat(steps.producers).hasSizeGreaterThan(1);
        assertThat(resource.entries()).containsExactly("one");
    }

    @Test
    void aTermThatEndsWhileItsRecordsAreSentCommitsNothing() {
        Term term = term(1);
        steps.after("send", () -> StaleTokenException.of("another resource", term, 2));

        assertThatThrownBy(() -> resource.open(steps).update(term, resource.sending("late")))
                .isInstanceOf(TermEndedException.class);

        assertThat(resource.entries()).isEmpty();
    }

    @Test
    void anInterruptBeforeTheCommitWritesNothingAndIsKept() {
        steps.before("beginTransaction", () -> Thread.currentThread().interrupt());
        KafkaGuard<String, String> guard = resource.open(steps);

        assertThatThrownBy(() -> guard.update(term(1), resource.sending("one")))
                .isExactlyInstanceOf(GuardException.class)
                .hasMessageContaining("interrupted");

        assertThat(Thread.interrupted()).isTrue();
        guard.update(term(1), resource.sending("two"));
        assertThat(resource.entries()).containsExactly("two");
    }
}
