package io.mandate.cli;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.mandate.cli.exit.ExitCode;
import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.store.etcd.EtcdStore;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@Timeout(180)
class TopTest {
    @TempDir
    private Path directory;

    @Test
    void allMembersAreShownAlsoThoseThatDoNotAnswer() throws Exception {
        try (OneNode node = OneNode.start(directory);
                EtcdStore store = EtcdStore.connect(node.url());
                Election election = Election.on(store).name("a/b").join();
                Leadership leadership = election.lead().get()) {
            long lease = store.grant(600_000).toCompletableFuture().get().leaseId();
            store.compareAndSet(leadership.term().election() + "/" + Long.toHexString(lease), 0, "waits", lease)
                    .toCompletableFuture()
                    .get();
            store.compareAndSet("services/beef", 0, "no candidate", lease)
                    .toCompletableFuture()
                    .get();
            Outcome.of(
                    "member", "add", "late", "http://127.0.0.1:1", "--learner", "--timeout=30s", "--store", node.url());

            JsonObject figures = eventually(
                    "writes fall into an interval",
                    () -> whileWriting(store, node),
                    shown -> shown.has("latencyP99Millis") && shown.has("forceMillis") && shown.has("elections"));
            assertThat(String.join(" ", figures.keySet()))
                    .isEqualTo("time node role groupsLed writesPerSecond readsPerSecond latencyP50Millis"
                            + " latencyP99Millis writesPerForce forceMillis lag leases watchers"
                            + " elections leaderChanges");
            assertThat(figures.toString()).contains("\"role\":\"leader\"", "\"leases\":2,", "\"elections\":1,");

            Outcome table = Outcome.onStore(node.url(), "top", "--interval=100ms", "--count=2");
            assertThat(table.exitCode()).isEqualTo(ExitCode.FAILED);
            assertThat(table.out())
                    .filteredOn(line -> line.endsWith(": has not started"))
                    .hasSize(2);
            assertThat(Outcome.onStore(
                                    "127.0.0.1:1," + node.url(),
                                    "top",
                                    "--interval=100ms",
                                    "--only-endpoints",
                                    "-o=simple")
                            .out())
                    .map(line -> line.split("\t", -1)[2])
                    .containsExactly("down", "leader");
        }
    }

    private static JsonObject whileWriting(EtcdStore store, OneNode node) throws Exception {
        CompletableFuture<Outcome> top =
                CompletableFuture.supplyAsync(() -> Outcome.onStore(node.url(), "top", "--interval=100ms", "--json"));
        while (!top.isDone()) {
            store.compareAndSet("key", 0, "value", 0).toCompletableFuture().get();
        }
        return JsonParser.parseString(top.get().out().get(1)).getAsJsonObject();
    }

    @Test
    void aNodeThatHangsIsDownAfterTheTimeout() throws IOException {
        try (ServerSocket silent = new ServerSocket(0)) {
            Outcome shown = Outcome.of(
                    "top",
                    "--only-endpoints",
                    "--timeout=100ms",
                    "--interval=100ms",
                    "--endpoints=127.0.0.1:" + silent.getLocalPort());
            assertThat(shown.out()).first().asString().startsWith("0 of 1 nodes serve");
        }
    }
}
