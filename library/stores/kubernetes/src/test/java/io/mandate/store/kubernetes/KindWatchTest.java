package io.mandate.store.kubernetes;

import static io.mandate.fixtures.http.ScriptedServer.always;
import static io.mandate.fixtures.http.ScriptedServer.reply;
import static io.mandate.store.kubernetes.ApiAnswers.optionsFor;
import static io.mandate.store.kubernetes.ApiAnswers.refusal;
import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.fixtures.http.ScriptedServer;
import io.mandate.store.support.Json;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class KindWatchTest {
    @AutoClose
    private final ScriptedServer server = new ScriptedServer(always(500, ""));

    @AutoClose
    private final ApiClient api = new ApiClient(optionsFor(server));

    private final KindWatch watch = new KindWatch(api, "/leases?labelSelector=kind%3Dkeys");
    private final AtomicInteger one = new AtomicInteger();
    private final AtomicInteger two = new AtomicInteger();

    private static String event(String type, String object, String version) {
        return Json.write(Map.of(
                        "type", type, "object", Map.of("metadata", Map.of("name", object, "resourceVersion", version))))
                + "\n";
    }

    /** Answers each request with the next text; the answer after the last one does not end. */
    private void answer(String... texts) {
        server.become((request, exchange) -> {
            int asked = server.requests().size();
            if (asked <= texts.length) {
                reply(exchange, 200, texts[asked - 1]);
            } else {
                exchange.sendResponseHeaders(200, 0);
            }
        });
    }

    private List<String> versionsAsked(int requests) {
        eventually("requests of the watch", () -> server.requests().size() == requests);
        return server.requests().stream()
                .map(request -> request.path().replaceFirst(".*resourceVersion=", ""))
                .toList();
    }

    @Test
    void aChangeIsReportedToThoseWhoWatchTheRecord() {
        answer(event("ADDED", "one", "6") + event("MODIFIED", "two", "7"));
        watch.add("two", two::incrementAndGet);
        watch.add("three", one::incrementAndGet);

        eventually("the change is reported", () -> two.get() == 2);
        assertThat(one).as("only the beginning was reported").hasValue(1);
    }

    @Test
    void allRecordsShareAConnectionThatGoesOnWhereItEnded() {
        answer(event("ADDED", "one", "6") + event("BOOKMARK", "", "9"), event("MODIFIED", "one", "12"));
        watch.add("one", one::incrementAndGet);
        watch.add("two", two::incrementAndGet);

        assertThat(versionsAsked(3)).containsExactly("0", "9", "12");
        assertThat(one).hasValue(3);
        assertThat(two).hasValue(1);
    }

    @Test
    void aWatchWhosePlaceWasForgottenBeginsAgainAndReportsEverything() {
        answer(
                event("ADDED", "one", "6"),
                "{\"type\":\"ERROR\",\"object\":{\"message\":\"too old resource version: 6 (84)\",\"code\":410}}\n");
        watch.add("two", two::incrementAndGet);

        assertThat(versionsAsked(3)).containsExactly("0", "6", "0");
        assertThat(two).hasValue(2);
    }

    /** The election library relies on watches, and would not notice that a leader has resigned. */
    @Test
    void recordsArePolledWhileTheyCannotBeWatched() {
        server.become(always(403, refusal("Forbidden", "leases", "User \"a\" cannot watch resource \"leases\"")));
        watch.add("one", one::incrementAndGet);

        eventually("three attempts are reported", () -> one.get() >= 4);
    }

    @Test
    void aClosedWatchIsNotReportedTo() {
        server.become(always(503, ""));
        watch.add("one", one::incrementAndGet).close();
        int atClose = one.get();
        watch.add("one", two::incrementAndGet);

        eventually("two more attempts are reported", () -> two.get() >= 3);
        assertThat(one).hasValueLessThanOrEqualTo(atClose + 1);
    }
}
