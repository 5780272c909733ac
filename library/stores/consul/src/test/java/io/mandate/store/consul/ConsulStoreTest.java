package io.mandate.store.consul;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import io.mandate.fixtures.ConsulCluster;
import io.mandate.fixtures.http.ScriptedServer;
import io.mandate.store.support.Json;
import io.mandate.testkit.internal.tools.Answers;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Mistakes of users and administrators, and what they are told. The agent denies everything without a token. */
@Tag("servers")
@Timeout(120)
class ConsulStoreTest {
    private static final String MASTER = "master-token";

    private static final String SETTINGS = """
            acl {
              enabled = true
              default_policy = "deny"
              tokens { master = "%1$s", agent = "%1$s" }
            }
            """.formatted(MASTER);

    @RegisterExtension
    static final ConsulCluster CLUSTER = new ConsulCluster(1, () -> SETTINGS);

    @BeforeAll
    static void awaitMasterToken() {
        eventually(
                "the master token works",
                () -> call("GET", "/v1/acl/tokens", "").statusCode() == 200);
    }

    private static HttpResponse<String> call(String method, String path, String body) throws Exception {
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(CLUSTER.agent().resolve(path))
                                .method(method, BodyPublishers.ofString(body))
                                .header("X-Consul-Token", MASTER)
                                .build(),
                        BodyHandlers.ofString());
    }

    private static ConsulOptions options(String root) {
        return ConsulOptions.of(CLUSTER.agent()).withRoot(root).withToken(MASTER);
    }

    private static <A> A get(CompletionStage<A> answer) {
        return answer.toCompletableFuture().join();
    }

    private static AbstractThrowableAssert<?, ?> assertFailure(CompletionStage<?> answer) {
        return assertThatThrownBy(() -> get(answer)).cause().isInstanceOf(StoreException.class);
    }

    @Test
    void aStoreOpensWithoutAnAgentAndOutlivesRestarts() throws Exception {
        CLUSTER.process(0).kill();
        try (LeaseStore store = ConsulStore.connect(options("restarts"))) {
            assertFailure(store.read("k"))
                    .hasMessageContainingAll(CLUSTER.agent().toString(), "cannot be reached");
            CLUSTER.process(0).restart();
            Answers.await(() -> store.compareAndSet("k", 0, "v", 0));
            CLUSTER.process(0).kill();
            CLUSTER.process(0).restart();
            assertThat(Answers.await(() -> store.read("k"))).isPresent();
        }
    }

    /** The agent accepts connections, and does not answer. */
    @Test
    void aFrozenAgentIsTold() throws Exception {
        try (LeaseStore store = ConsulStore.connect(options("frozen"))) {
            Answers.await(() -> store.compareAndSet("k", 0, "v", 0));
            CLUSTER.process(0).freeze();
            try {
                assertFailure(store.read("k")).hasMessageContaining("has not answered within 1000 ms");
            } finally {
                CLUSTER.process(0).thaw();
            }
            assertThat(Answers.await(() -> store.read("k"))).isPresent();
        }
    }

    @Test
    void aClosedStoreSaysSo() {
        LeaseStore store = ConsulStore.connect(options("closed"));
        store.close();
        assertFailure(store.read("k")).hasMessageContaining("closed");
    }

    /** What the message says is what the administrator does here. */
    @Test
    void aTokenWithoutRightsIsToldWithThePolicyThatItNeeds() throws Exception {
        ConsulOptions options = options("denied").withToken("");
        try (LeaseStore store = ConsulStore.connect(options)) {
            assertFailure(store.read("k")).hasMessageContainingAll("Permission denied", "consul acl policy create");
        }
        String rules = remedyOf(options);
        call("PUT", "/v1/acl/policy", "{\"Name\":\"mandate\",\"Rules\":\"" + rules.replace("\"", "\\\"") + "\"}");
        String token = "0f1a2b3c-0000-4000-8000-000000000001";
        call("PUT", "/v1/acl/token", "{\"SecretID\":\"" + token + "\",\"Policies\":[{\"Name\":\"mandate\"}]}");

        try (LeaseStore store = ConsulStore.connect(options.withToken(token))) {
            Answers.await(() -> store.compareAndSet("k", 0, "v", 0));
            assertThat(get(store.read("k"))).isPresent();
        }
    }

    private static String remedyOf(ConsulOptions options) {
        ConsulRecords records = new ConsulRecords(options);
        try {
            String message = records.compareAndSet("keys/1", "", "content", "")
                    .handle((written, failure) -> String.valueOf(failure))
                    .toCompletableFuture()
                    .join();
            Matcher rules = Pattern.compile("-rules '(.+)'").matcher(message);
            assertThat(rules.find()).as(message).isTrue();
            return rules.group(1);
        } finally {
            records.close();
        }
    }

    @Test
    void anUnknownTokenIsTold() {
        try (LeaseStore store = ConsulStore.connect(options("unknown").withToken("nonsense"))) {
            assertFailure(store.read("k")).hasMessageContainingAll("ACL not found", "ACL token");
        }
    }

    @Test
    void aTermOutlivesTheTokenInItsFile(@TempDir Path directory) throws Exception {
        call(
                "PUT",
                "/v1/acl/policy",
                Json.write(Map.of("Name", "all", "Rules", "key_prefix \"\" { policy = \"write\" }")));
        Json first = newToken();
        Path file = Files.writeString(directory.resolve("token"), first.text("SecretID") + "\n");
        try (LeaseStore store = ConsulStore.connect(options("rotation").withTokenFile(file));
                Election election = Election.on(store)
                        .name("billing")
                        .ttl(Duration.ofSeconds(6))
                        .join();
                Leadership leadership = election.lead().get()) {
            Files.writeString(file, newToken().text("SecretID"));
            assertThat(call("DELETE", "/v1/acl/token/" + first.text("AccessorID"), "")
                            .statusCode())
                    .isEqualTo(200);
            Instant unrenewed = Instant.now().plusSeconds(6);

            eventually(
                    "a renewal with the second token",
                    () -> leadership.term().deadline().isAfter(unrenewed));
            leadership.term().requireValid(Duration.ZERO);
        }
    }

    private static Json newToken() throws Exception {
        return Json.parse(call("PUT", "/v1/acl/token", "{\"Policies\":[{\"Name\":\"all\"}]}")
                .body());
    }

    @Test
    void aMissingTokenFileIsNamed(@TempDir Path directory) {
        try (LeaseStore store = ConsulStore.connect(options("file").withTokenFile(directory.resolve("token")))) {
            assertFailure(store.read("k")).hasMessageContainingAll(directory.toString(), "cannot be read");
        }
    }

    @Test
    void anEditionWithoutNamespacesIgnoresThemAlsoInWatches() {
        try (ConsulRecords plain = new ConsulRecords(options("edition"));
                ConsulRecords named = new ConsulRecords(options("edition").withNamespace("team"))) {
            Answers.await(() -> plain.compareAndSet("probe/1", "", "content", ""));
            AtomicInteger calls = new AtomicInteger();
            named.watch("probe/1", calls::incrementAndGet);

            assertThat(Answers.await(() -> named.read("probe/1")).content()).isEqualTo("content");
            eventually("the watch has begun", calls::get, count -> count > 1);
        }
    }

    @Test
    void foreignDataIsNamed() throws Exception {
        try (LeaseStore store = ConsulStore.connect(options("foreign"))) {
            Answers.await(() -> store.compareAndSet("k", 0, "v", 0));
            String key = call("GET", "/v1/kv/foreign/keys/?keys", "").body().replaceAll("[^a-z0-9/.]", "");
            call("PUT", "/v1/kv/" + key, "hello");

            assertFailure(store.read("k")).hasMessageContaining("holds no keys");
        }
    }

    /** As a proxy does, or another server on this port. */
    @Test
    void anAnswerOfAnotherServerIsNoAbsentRecord() throws Exception {
        try (ScriptedServer other = new ScriptedServer(ScriptedServer.always(200, "<html>Welcome</html>"));
                ConsulRecords records = new ConsulRecords(ConsulOptions.of(URI.create(other.url()))
                        .withToken("secret")
                        .withDatacenter("dc2"))) {
            assertFailure(records.read("keys/1")).hasMessageContainingAll("Welcome", "the address of its HTTP API");
            assertFailure(records.compareAndSet("keys/1", "", "content", "")).hasMessageContaining("Welcome");
            assertThat(other.requests())
                    .map(request -> request.path() + " " + request.header("X-Consul-Token"))
                    .containsExactly("/v1/txn?consistent&dc=dc2 secret", "/v1/txn?&dc=dc2 secret");
        }
    }

    @Test
    void closingEndsAllThreads() {
        Set<String> before = threads();
        ConsulRecords records = new ConsulRecords(options("threads"));
        AtomicInteger calls = new AtomicInteger();
        records.watch("keys/1", calls::incrementAndGet);
        Answers.await(() -> records.read("keys/1"));
        eventually("the watch has begun", calls::get, count -> count > 1);
        // Those of earlier tests may end meanwhile.
        assertThat(threads()).anyMatch(name -> !before.contains(name));
        records.close();

        eventually("the threads end", ConsulStoreTest::threads, before::containsAll);
    }

    private static Set<String> threads() {
        // A client that was replaced in another test ends when it is garbage.
        System.gc();
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.startsWith("mandate-consul") || name.startsWith("HttpClient"))
                .collect(Collectors.toSet());
    }
}
