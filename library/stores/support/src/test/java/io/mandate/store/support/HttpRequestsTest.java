package io.mandate.store.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.fixtures.http.ScriptedServer;
import io.mandate.fixtures.http.ScriptedServer.Request;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
class HttpRequestsTest {
    private static final int ROUNDS = Integer.getInteger("rounds", 20);

    private final ScriptedServer server = new ScriptedServer(ScriptedServer.always(404, ""));
    private final HttpRequests requests =
            new HttpRequests("the store", "test", Duration.ofSeconds(60), null, failure -> "");

    @AfterEach
    void close() {
        requests.close();
        server.close();
    }

    private CompletableFuture<HttpResponse<String>> ask(boolean forLease, String path) {
        URI address = URI.create(server.url() + path);
        return requests.ask(
                forLease,
                () -> HttpRequest.newBuilder(address)
                        .PUT(HttpRequests.once("content"))
                        .build());
    }

    @Test
    void aLeaseDoesNotWaitForOtherRecordsAndClosingFailsThoseThatWait() {
        server.become((request, exchange) -> {
            if (request.path().equals("/lease")) {
                ScriptedServer.reply(exchange, 204, "");
            }
        });
        List<CompletableFuture<HttpResponse<String>>> others =
                IntStream.range(0, 40).mapToObj(i -> ask(false, "/keys")).toList();

        assertThat(ask(true, "/lease").join().statusCode()).isEqualTo(204);
        assertThat(others).noneMatch(CompletableFuture::isDone);

        requests.close();
        others.forEach(other -> assertThatThrownBy(other::join).hasMessageContaining("closed here"));
    }

    /** A new connection resolves the name again, and passes the load balancer again. */
    @ParameterizedTest
    @CsvSource({"503, no leader, false", "503, no leader, true", "403, '', false"})
    void theConnectionToAnUnfitServerIsNotUsedAgain(int status, String text, boolean chunked) {
        server.become((request, exchange) -> {
            exchange.sendResponseHeaders(status, text.isEmpty() ? -1 : chunked ? 0 : text.length());
            exchange.getResponseBody().write(text.getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        for (int i = 0; i < ROUNDS; i++) {
            HttpResponse<String> answer = ask(true, "/").join();
            assertThat(answer.statusCode()).isEqualTo(status);
            assertThat(answer.body()).isEqualTo(text);
        }
        // The system may give a port again.
        assertThat(server.requests().stream().map(Request::clientPort).distinct())
                .hasSizeGreaterThan(ROUNDS / 2);
    }
}
