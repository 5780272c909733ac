package io.mandate.store.s3;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.Stores;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class S3StoreTest {
    private static final S3Options OPTIONS = S3Options.of(S3Server.BUCKET).withTimeout(Duration.ofSeconds(30));

    @AutoClose
    private final S3Server server = new S3Server();

    @AutoClose
    private final S3Records records = server.connect(OPTIONS);

    private static <A> A get(CompletionStage<A> answer) {
        return answer.toCompletableFuture().join();
    }

    private static String failure(CompletionStage<?> answer) {
        return String.valueOf(assertThatThrownBy(() -> get(answer))
                .cause()
                .isInstanceOf(StoreException.class)
                .actual()
                .getMessage());
    }

    private CompletionStage<Optional<String>> create(String name) {
        return records.compareAndSet(name, "", "content", "a test");
    }

    /** S3 would give the same ETag to the same content. */
    @Test
    void anEarlierContentDoesNotBringBackItsVersion() {
        String first = get(create("keys/1")).orElseThrow();
        String second =
                get(records.compareAndSet("keys/1", first, "other", "a test")).orElseThrow();
        String third = get(records.compareAndSet("keys/1", second, "content", "a test"))
                .orElseThrow();

        assertThat(third).isNotEqualTo(first);
        assertThat(get(records.compareAndSet("keys/1", first, "late", "a test")))
                .isEmpty();
    }

    /** MinIO closes it without saying so. */
    @Test
    void theConnectionOfARefusedWriteIsNotUsedAgain() {
        get(create("keys/1"));
        for (int i = 0; i < 50; i++) {
            assertThat(get(create("keys/1"))).isEmpty();
        }

        // The system may hand out a port again.
        assertThat(Set.copyOf(server.clientPorts())).hasSizeGreaterThan(40);
    }

    /** A connection that is closed after an error may be the next write's by then, whose outcome would be unknown. */
    @Test
    void anErrorThatIsNoRefusalKeepsItsConnection() {
        for (int i = 0; i < 50; i++) {
            assertThat(get(records.read("keys/" + i)).isAbsent()).isTrue();
        }

        assertThat(Set.copyOf(server.clientPorts())).hasSizeLessThan(5);
    }

    @Test
    void acceptedWritesShareTheirConnections() {
        for (int i = 0; i < 50; i++) {
            assertThat(get(create("keys/" + i))).isPresent();
        }

        assertThat(Set.copyOf(server.clientPorts())).hasSizeLessThan(10);
    }

    @Test
    void aWriteThatMeetsAnotherOneIsRefused() {
        server.refuse(409, "ConditionalRequestConflict");

        assertThat(get(create("keys/1"))).isEmpty();
        assertThat(get(create("keys/1"))).isPresent();
    }

    /** Somebody has deleted it. */
    @Test
    void aMissingObjectIsNotReplaced() {
        assertThat(get(records.compareAndSet("keys/1", "\"an-etag\"", "content", "a test")))
                .isEmpty();
        assertThat(get(records.read("keys/1")).isAbsent()).isTrue();
    }

    @Test
    void aFailureOfTheServerLeavesOpenWhetherTheWriteTookEffect() {
        server.refuse(503, "SlowDown");

        assertThat(failure(create("keys/1"))).startsWith("S3 bucket elections did not write an object: SlowDown (");
        assertThat(get(create("keys/1"))).as("the write was not repeated").isPresent();
    }

    @Test
    void aServerThatAllowsOneWriteASecondToAnObjectPassesTheProbe() {
        server.limitWrites();
        String address = "s3:elections?region=eu-central-1&endpoint=" + Clients.url(server.address());

        try (LeaseStore store =
                Stores.open(address, Duration.ofSeconds(30), getClass().getClassLoader())) {
            assertThat(get(store.read("key"))).isEmpty();
        }
    }

    @Test
    void missingRightsAreNamed() {
        server.refuse(403, "AccessDenied");

        assertThat(failure(records.read("keys/1")))
                .isEqualTo(
                        "S3 bucket elections did not read an object: AccessDenied (A message); allow s3:GetObject and"
                                + " s3:PutObject on arn:aws:s3:::elections/mandate/*, and s3:ListBucket on"
                                + " arn:aws:s3:::elections, in the IAM policy of this process; with SSE-KMS, also"
                                + " kms:Decrypt and kms:GenerateDataKey on the bucket's key");
    }

    @Test
    void aMissingBucketIsNamedWithTheCommandThatCreatesIt() {
        try (S3Records missing = server.connect(S3Options.of("missing").withTimeout(Duration.ofSeconds(30)))) {
            assertThat(failure(missing.read("keys/1"))).endsWith("; create it with 'aws s3 mb s3://missing'");
            assertThat(failure(missing.compareAndSet("keys/1", "", "content", "a test")))
                    .contains("NoSuchBucket");
        }
    }

    @Test
    void anObjectOfSomebodyElseIsNeitherReadNorReplaced() {
        server.put("mandate/keys/1", "a picture");

        assertThat(failure(records.read("keys/1")))
                .isEqualTo(
                        "object mandate/keys/1 of S3 bucket elections was not written by Mandate: choose a prefix that"
                                + " nobody else uses");
        assertThat(get(create("keys/1"))).isEmpty();
    }

    @Test
    void anElectionIsHeldOnABucket() throws Exception {
        String address = "s3:elections/team/a?region=eu-central-1&endpoint=" + Clients.url(server.address());
        try (LeaseStore store =
                        Stores.open(address, Duration.ofSeconds(30), getClass().getClassLoader());
                Election election = Election.on(store)
                        .name("billing")
                        .ttl(Duration.ofSeconds(60))
                        .join();
                Leadership leadership = election.lead().get(60, TimeUnit.SECONDS)) {
            assertThat(leadership.term().token()).isPositive();
        }
    }

    @Test
    void aClosedStoreLeavesNoThread() {
        get(records.read("keys/1"));
        assertThat(threads()).isNotEmpty();
        records.close();

        eventually("all threads have ended", S3StoreTest::threads, List::isEmpty);
    }

    private static List<String> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.startsWith("mandate-s3"))
                .toList();
    }
}
