package io.mandate.store.kubernetes;

import static io.mandate.fixtures.http.ScriptedServer.always;
import static io.mandate.fixtures.http.ScriptedServer.reply;
import static io.mandate.store.kubernetes.ApiAnswers.optionsFor;
import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.store.StoreException;
import io.mandate.fixtures.http.ScriptedServer;
import io.mandate.testkit.internal.LossyProxy;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ApiClientTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Duration SHORT = Duration.ofMillis(300);

    @AutoClose
    private final ScriptedServer server = new ScriptedServer(always(200, "{}"));

    private ApiClient client(Duration timeout, Supplier<String> token) {
        return new ApiClient(optionsFor(server).withTimeout(timeout).withToken(token));
    }

    private static Supplier<String> oneAfterTheOther(String... tokens) {
        Iterator<String> next = List.of(tokens).iterator();
        return next::next;
    }

    private List<String> tokens() {
        return server.requests().stream()
                .map(request -> request.header("Authorization"))
                .toList();
    }

    private void acceptOnly(String token) {
        server.become((request, exchange) ->
                reply(exchange, request.header("Authorization").equals("Bearer " + token) ? 200 : 401, ""));
    }

    @Test
    void aTokenThatIsRefusedIsReadAgainAndTheRequestSentAgain() {
        acceptOnly("second");
        try (ApiClient client = client(LONG, oneAfterTheOther("first", "second"))) {
            assertThat(client.send(false, "PUT", "/", "{}").join().status()).isEqualTo(200);
            assertThat(client.send(false, "PUT", "/", "{}").join().status()).isEqualTo(200);
        }

        assertThat(tokens()).containsExactly("Bearer first", "Bearer second", "Bearer second");
    }

    @Test
    void aTokenThatStaysRefusedIsSentOnce() {
        acceptOnly("another");
        try (ApiClient client = client(LONG, () -> "expired")) {
            assertThat(client.send(false, "GET", "/", "").join().status()).isEqualTo(401);
        }

        assertThat(tokens()).containsExactly("Bearer expired");
    }

    @Test
    void newTokensAreTriedOnce() {
        acceptOnly("another");
        try (ApiClient client = client(LONG, oneAfterTheOther("first", "second", "third"))) {
            assertThat(client.send(false, "GET", "/", "").join().status()).isEqualTo(401);
        }

        assertThat(tokens()).containsExactly("Bearer first", "Bearer second");
    }

    @Test
    void aSourceOfTokensThatFailsIsNamed() {
        try (ApiClient client = client(LONG, () -> {
            throw new IllegalStateException("aws: command not found");
        })) {
            assertThatThrownBy(client.send(false, "GET", "/", "")::join)
                    .hasCauseInstanceOf(StoreException.class)
                    .hasMessageContaining("token")
                    .hasMessageContaining("aws: command not found");
        }
        assertThat(server.requests()).isEmpty();
    }

    /** Java's HTTP client would quote it in its exception. */
    @Test
    void aTokenWithALineBreakIsRefusedAndNotQuoted() {
        try (ApiClient client = client(LONG, () -> "secret\nsecret")) {
            assertThatThrownBy(client.send(false, "GET", "/", "")::join)
                    .hasCauseInstanceOf(StoreException.class)
                    .hasMessageContaining("spaces")
                    .hasMessageNotContaining("secret");
        }
    }

    @Test
    void aServerThatAsksToWaitGetsTheRequestAgain() {
        server.become((request, exchange) -> {
            exchange.getResponseHeaders().set("Retry-After", "1");
            reply(exchange, server.requests().size() == 1 ? 429 : 200, "");
        });
        try (ApiClient client = client(LONG, () -> "")) {
            assertThat(client.send(false, "PUT", "/", "{}").join().status()).isEqualTo(200);
        }

        assertThat(server.requests()).hasSize(2);
    }

    @Test
    void aPauseThatIsAsLongAsTheTimeoutIsAddedToIt() {
        server.become((request, exchange) -> {
            exchange.getResponseHeaders().set("Retry-After", "3");
            reply(exchange, server.requests().size() == 1 ? 429 : 200, "");
        });
        try (ApiClient client = client(Duration.ofSeconds(3), () -> "")) {
            assertThat(client.send(false, "PUT", "/", "{}").join().status()).isEqualTo(200);
        }
    }

    @Test
    void aSlowSourceOfTokensIsNotBlamedOnTheServer() {
        CountDownLatch end = new CountDownLatch(1);
        try (ApiClient client = client(SHORT, () -> {
            await(end);
            return "late";
        })) {
            eventually(
                    "the source is named",
                    () -> client.send(false, "GET", "/", "")
                            .handle((answer, failure) -> String.valueOf(failure).contains("source of the credentials"))
                            .join());
        } finally {
            end.countDown();
        }
    }

    @Test
    void aServerThatAsksToWaitForLongerThanTheTimeoutHasAnswered() {
        server.become((request, exchange) -> {
            exchange.getResponseHeaders().set("Retry-After", "61");
            reply(exchange, 429, "");
        });
        try (ApiClient client = client(LONG, () -> "")) {
            assertThat(client.send(false, "PUT", "/", "{}").join().status()).isEqualTo(429);
        }

        assertThat(server.requests()).hasSize(1);
    }

    @Test
    void aRequestWithoutAnAnswerFailsInTimeAndIsNotRepeated() {
        server.become((request, exchange) -> {});
        AtomicInteger sent = new AtomicInteger();
        try (ApiClient client = client(SHORT, () -> "")) {
            // In a cold JVM, the time can be over before the request is sent.
            eventually("a request has arrived", () -> {
                assertThatThrownBy(client.send(false, "PUT", "/" + sent.incrementAndGet(), "{}")::join)
                        .hasCauseInstanceOf(StoreException.class)
                        .hasMessageContainingAll(client.name(), "300 ms");
                return !server.requests().isEmpty();
            });
        }
        assertThat(server.requests()).map(ScriptedServer.Request::path).doesNotHaveDuplicates();
    }

    /** The time limit of Java's own client ends with the head. */
    @Test
    void anAnswerThatNeverEndsFailsInTime() {
        server.become((request, exchange) -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write('{');
            exchange.getResponseBody().flush();
        });
        try (ApiClient client = client(SHORT, () -> "")) {
            assertThatThrownBy(client.send(false, "GET", "/", "")::join).hasCauseInstanceOf(StoreException.class);
        }
    }

    @Test
    void aConnectionThatBreaksLeavesTheOutcomeOpenAndTheWriteIsNotRepeated() {
        server.become((request, exchange) -> exchange.close());
        try (ApiClient client = client(LONG, () -> "")) {
            assertThatThrownBy(client.send(false, "PUT", "/", "{}")::join)
                    .hasCauseInstanceOf(StoreException.class)
                    .hasMessageContaining("cannot be reached");
        }
        assertThat(server.requests()).hasSize(1);
    }

    @Test
    void sixteenRequestsAreUnderWayAndTheOthersWait() {
        AtomicInteger underWay = new AtomicInteger();
        LongAccumulator most = new LongAccumulator(Long::max, 0);
        CountDownLatch sixteen = new CountDownLatch(16);
        server.become((request, exchange) -> {
            most.accumulate(underWay.incrementAndGet());
            sixteen.countDown();
            await(sixteen);
            underWay.decrementAndGet();
            reply(exchange, 200, "");
        });
        try (ApiClient client = client(LONG, () -> "")) {
            sendAll(client, 100);
        }

        assertThat(server.requests()).hasSize(100);
        assertThat(most.get()).isEqualTo(16);
    }

    private static void sendAll(ApiClient client, int count) {
        Stream.generate(() -> client.send(false, "GET", "/", ""))
                .limit(count)
                .toList()
                .forEach(CompletableFuture::join);
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    /** Java's client would try each of its connections first. */
    @Test
    @Tag("servers")
    void oneRequestWithoutAnAnswerReplacesAllConnections() throws IOException {
        CountDownLatch all = new CountDownLatch(8);
        server.become((request, exchange) -> {
            all.countDown();
            await(all);
            reply(exchange, 200, "");
        });
        try (LossyProxy proxy = new LossyProxy(server.address(), 0);
                ApiClient client = new ApiClient(KubernetesOptions.of("http://127.0.0.1:" + proxy.port(), "apps")
                        .withTimeout(Duration.ofSeconds(3)))) {
            sendAll(client, 8);
            server.become((request, exchange) -> exchange.sendResponseHeaders(200, 0));
            CompletableFuture<Void> stream = client.stream("/", LONG, line -> {});
            eventually("the stream has begun", () -> server.requests().size() == 9);
            server.become(always(200, ""));

            proxy.silenceConnections();

            assertThatThrownBy(client.send(false, "GET", "/", "")::join).hasMessageContaining("3000 ms");
            sendAll(client, 8);
            assertThatThrownBy(stream::join).hasCauseInstanceOf(StoreException.class);
        }
    }

    @Test
    @Tag("servers")
    void closingFailsWhatIsUnderWayAndLeavesNoThread() {
        server.become((request, exchange) -> {});
        ApiClient client = client(LONG, () -> "");
        CompletableFuture<Answer> request = client.send(false, "GET", "/", "");
        CompletableFuture<Void> stream = client.stream("/", LONG, line -> {});
        eventually("both requests have arrived", () -> server.requests().size() == 2);
        assertThat(ownThreads()).isNotEmpty();

        client.close();

        assertThatThrownBy(request::join)
                .hasCauseInstanceOf(StoreException.class)
                .hasMessageContaining("closed");
        assertThatThrownBy(stream::join)
                .hasCauseInstanceOf(StoreException.class)
                .hasMessageContaining("closed");
        assertThatThrownBy(client.send(false, "GET", "/", "")::join).hasMessageContaining("closed");
        eventually("its threads have ended", () -> {
            // A client that was replaced in another test ends when it is garbage.
            System.gc();
            return ownThreads().isEmpty();
        });
    }

    private static List<String> ownThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.startsWith("mandate-kubernetes") || name.startsWith("HttpClient"))
                .toList();
    }

    @Test
    void aLeaseDoesNotWaitForOtherRecords() {
        server.become((request, exchange) -> {
            if (request.path().equals("/lease")) {
                reply(exchange, 200, "");
            }
        });
        try (ApiClient client = client(LONG, () -> "")) {
            List<CompletableFuture<Answer>> others = Stream.generate(() -> client.send(false, "GET", "/keys", ""))
                    .limit(40)
                    .toList();

            assertThat(client.send(true, "GET", "/lease", "").join().status()).isEqualTo(200);
            assertThat(others).noneMatch(CompletableFuture::isDone);
        }
    }

    @Test
    void aStreamThatOutlastsItsLimitIsTakenForSilent() {
        server.become((request, exchange) -> exchange.sendResponseHeaders(200, 0));
        try (ApiClient client = client(Duration.ofMillis(100), () -> "")) {
            assertThat(client.stream("/", Duration.ofMillis(100), line -> {}))
                    .failsWithin(LONG)
                    .withThrowableOfType(ExecutionException.class)
                    .withCauseInstanceOf(StoreException.class);
        }
    }
}
