package io.mandate.guard.kafka;

import static io.mandate.guard.kafka.Resource.term;
import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Term;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.internal.TermOrigin;
import io.mandate.testkit.internal.StoppedTerm;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader with token 1 is paused at each step of the protocol, while its successor writes with token 2. */
@Tag("servers")
@ExtendWith(Cluster.Shared.class)
class StaleLeaderTest {
    private final Cluster cluster;
    private final Resource resource;

    StaleLeaderTest(Cluster cluster) {
        this.cluster = cluster;
        this.resource = new Resource(cluster);
    }

    @AfterEach
    void closeGuards() {
        resource.close();
    }

    private void assertRefused(KafkaGuard<String, String> stale) {
        assertThatThrownBy(() -> stale.update(term(1), resource.sending("stale")))
                .isInstanceOf(StaleTokenException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"initTransactions", "beginTransaction", "commitTransaction"})
    void aLeaderThatIsPausedBeforeThisCallIsRefusedAndItsSuccessorGoesOn(String call) {
        KafkaGuard<String, String> successor = resource.open();

        assertRefused(resource.open(
                new Interleaving().before(call, () -> successor.update(term(2), resource.sending("new")))));
        successor.update(term(2), resource.sending("newer"));

        assertThat(resource.entries()).containsExactly("new", "newer");
        assertThat(cluster.read(Cluster.ENTRIES, resource.name, "read_uncommitted")
                        .contains("stale"))
                .as("seen by a consumer that does not ask for read_committed")
                .isEqualTo(call.equals("commitTransaction"));
    }

    /** The planted fault: the first of the cases above, with nothing but a shared transactional id. */
    @Test
    void withKafkasOwnFencingTheStaleLeaderWritesAndItsSuccessorIsShutOut() {
        try (KafkaProducer<String, String> successor = cluster.initialised(resource.transactionalId())) {
            commit(successor, "new");
            try (KafkaProducer<String, String> stale = cluster.initialised(resource.transactionalId())) {
                commit(stale, "stale");
            }
            assertThatThrownBy(() -> commit(successor, "newer")).isInstanceOf(KafkaException.class);
        }
        assertThat(resource.entries()).containsExactly("new", "stale");
    }

    private void commit(KafkaProducer<String, String> producer, String value) {
        producer.beginTransaction();
        producer.send(resource.entry(value));
        producer.commitTransaction();
    }

    @Test
    void aLeaderThatIsPausedAfterItTookTheIdIsRefused() {
        assertRefused(resource.open(new Interleaving()
                .after("initTransactions", () -> resource.open().update(term(2), resource.sending("new")))));

        assertThat(resource.entries()).containsExactly("new");
    }

    @Test
    void whatTheOldLeaderCommitsWhileItsSuccessorConnectsIsNotRepeated() {
        KafkaGuard<String, String> successor = resource.open(new Interleaving()
                .before("initTransactions", () -> resource.open().once(term(1), "7", resource.sending("old"))));

        assertThat(successor.once(term(2), "7", resource.sending("new"))).isEqualTo("old");
        assertThat(resource.entries()).containsExactly("old");
    }

    @Test
    void aLeaderWhoseOpenTransactionIsAbortedByAStaleProducerWritesAgain() {
        KafkaGuard<String, String> rightful = resource.open(new Interleaving()
                .before(
                        "commitTransaction",
                        () -> cluster.initialised(resource.transactionalId()).close()));
        AtomicInteger runs = new AtomicInteger();

        String result = rightful.once(
                term(2),
                "7",
                draft -> resource.sending("run " + runs.incrementAndGet()).run(draft));

        assertThat(runs).hasValueGreaterThan(1);
        assertThat(resource.entries()).containsExactly(result);
    }

    @Test
    void aLeaderThatComesLateDoesNotFenceItsSuccessor() {
        resource.open().fence(term(2));
        assertThat(cluster.committed(Cluster.FENCES, resource.name)).hasSize(1);
        Interleaving late = new Interleaving();

        assertRefused(resource.open(late));

        assertThat(late.producers).isEmpty();
    }

    private static Term ofCounter(int counter, long token) {
        TermOrigin origin = new TermOrigin(token, TermOrigin.writer(counter, token), 1, List.of());
        return StoppedTerm.of("election", "candidate", token, origin);
    }

    @Test
    void refusedTermsLeaveTheLeaderItsProducerAlsoInItsOwnGuard() {
        Interleaving clients = new Interleaving();
        KafkaGuard<String, String> shared = resource.open(clients);
        shared.update(ofCounter(1, 5), resource.sending("one"));
        assertThat(cluster.committed(Cluster.FENCES, resource.name)).hasSize(1);

        for (KafkaGuard<String, String> guard : List.of(shared, resource.open(clients))) {
            for (long token = 4; token <= 6; token++) {
                Term foreign = ofCounter(2, token);
                assertThatThrownBy(() -> guard.fence(foreign)).isInstanceOf(StaleTokenException.class);
            }
        }
        shared.update(ofCounter(1, 5), resource.sending("two"));

        assertThat(clients.producers).hasSize(1);
        assertThat(resource.entries()).containsExactly("one", "two");
    }

    @Test
    void aLeaderThatHangsInItsWorkDoesNotBlockItsSuccessorInTheSameGuard() {
        KafkaGuard<String, String> shared = resource.open();

        assertThatThrownBy(() -> shared.update(term(1), draft -> {
                    Cluster.await(CompletableFuture.supplyAsync(
                            () -> shared.update(term(2), resource.sending("new")), task -> new Thread(task).start()));
                    return resource.sending("stale").run(draft);
                }))
                .isInstanceOf(StaleTokenException.class);
        shared.update(term(2), resource.sending("newer"));

        assertThat(resource.entries()).containsExactly("new", "newer");
    }

    @Test
    void anOpenTransactionOfAnotherResourceDoesNotHideTheFence() {
        try (KafkaProducer<String, String> other = hideTheSuccessorsFence()) {
            Interleaving steps = new Interleaving();
            steps.after("initTransactions", () -> steps.after("poll", other::abortTransaction));

            assertRefused(resource.open(steps));

            assertThat(steps.isDone()).as("waited for the other transaction").isTrue();
        }
        assertThat(resource.entries()).containsExactly("new");
    }

    /** The planted fault for the case above. */
    @Test
    void aGuardThatReadsOnlyToTheLastStableOffsetLetsTheStaleLeaderWrite() {
        try (KafkaProducer<String, String> other = hideTheSuccessorsFence()) {
            Interleaving faulty = new Interleaving();
            faulty.endsAtLastStableOffset = true;

            resource.open(faulty).update(term(1), resource.sending("stale"));

            other.abortTransaction();
        }
        assertThat(resource.entries()).containsExactly("new", "stale");
    }

    /** Returns a producer whose open transaction began before the first fence with token 2. */
    private KafkaProducer<String, String> hideTheSuccessorsFence() {
        KafkaGuard<String, String> successor = resource.open();
        successor.fence(term(1));
        KafkaProducer<String, String> other = cluster.initialised("other-" + resource.name);
        other.beginTransaction();
        Cluster.await(other.send(new ProducerRecord<>(Cluster.FENCES, "other", "open")));
        successor.update(term(2), resource.sending("new"));
        return other;
    }

    @Test
    void offsetsAreCommittedWithTheRecordsAndNeverByAStaleLeader() {
        TopicPartition input = new TopicPartition(Cluster.FENCES, 0);
        try (KafkaConsumer<String, String> consumer = cluster.consumer(Map.of("group.id", resource.name))) {
            consumer.assign(List.of(input));
            ConsumerRecords<String, String> polled = eventually(
                    "there is input", () -> consumer.poll(Duration.ofMillis(100)), records -> !records.isEmpty());
            KafkaGuard<String, String> stale = resource.open(new Interleaving()
                    .before(
                            "commitTransaction",
                            () -> resource.open().runOnce(term(2), "7", draft -> {
                                draft.send(resource.entry("new"));
                                draft.sendOffsets(polled.nextOffsets(), consumer.groupMetadata());
                            })));

            assertThatThrownBy(() -> stale.runOnce(term(1), "8", draft -> {
                        draft.send(resource.entry("stale"));
                        draft.sendOffsets(Map.of(input, new OffsetAndMetadata(1L << 40)), consumer.groupMetadata());
                    }))
                    .isInstanceOf(StaleTokenException.class);

            assertThat(consumer.committed(Set.of(input))).isEqualTo(polled.nextOffsets());
        }
        assertThat(resource.entries()).containsExactly("new");
    }
}
