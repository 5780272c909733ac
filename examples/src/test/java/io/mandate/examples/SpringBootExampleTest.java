package io.mandate.examples;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.testkit.StoreProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three processes of the Spring example on PostgreSQL, for which every second is a night. */
@Timeout(900)
class SpringBootExampleTest {
    private static final Pattern TERM =
            Pattern.compile("(?m)^(\\S+) .* term-(began|ended) election=billing \\S+ token=(\\d+)");

    private Billing billing;

    @BeforeEach
    void startDatabase() throws Exception {
        billing = new Billing();
    }

    @AfterEach
    void stopAll() throws Exception {
        billing.close();
    }

    /** As during an upgrade, both lines of Boot are in one election. */
    @Test
    @Tag("servers")
    @Tag("rehearsal")
    void theJobRunsOnceForEachSlotThroughAPauseAStopAndAKill() throws Exception {
        start("spring-boot", "spring-boot-3", "spring-boot");
        billing.pauseLeader();
        billing.replaceLeader(StoreProcess::stop);
        billing.replaceLeader(StoreProcess::kill);
        billing.assertEachSlotRanOnce();

        eventually(
                "a bill is paid",
                () -> !billing.query("SELECT count(*) FROM payment").equals("0"));
        assertThat(billing.query("SELECT count(*) - count(DISTINCT slot) FROM payment"))
                .isEqualTo("0");
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"spring-boot", "spring-boot-3"})
    void theJobRunsOnceForEachSlotThroughARollingRestart(String example) throws Exception {
        start(example, example, example);
        restart(billing.replaceLeader(StoreProcess::kill));
        billing.pauseLeader();
        List<Long> handOverMillis = new ArrayList<>();
        for (int i = 0; i < billing.instances.size(); i++) {
            String before = billing.last("token");
            StoreProcess stopped = billing.replaceLeader(StoreProcess::stop);
            handOverMillis.add(Duration.between(logged("ended", before), logged("began", billing.last("token")))
                    .toMillis());
            restart(stopped);
        }
        billing.assertEachSlotRanOnce();
        System.out.println(example + ": " + billing.query("SELECT count(*) FROM billing_run")
                + " slots; ms from the end of a term to the next: " + handOverMillis);
    }

    private void start(String... examples) throws Exception {
        for (String example : examples) {
            String name = "instance-" + billing.instances.size();
            billing.instances.add(Example.start(
                    example,
                    "com.example.billing.BillingApplication",
                    "--server.port=0",
                    "--billing.cron=* * * * * *",
                    "--mandate.candidate=" + name,
                    "--management.endpoint.health.show-details=always",
                    "--spring.datasource.url=" + billing.url()));
        }
        for (StoreProcess instance : billing.instances) {
            awaitHealthy(instance);
        }
        billing.awaitFirstRun();
    }

    private static void awaitHealthy(StoreProcess instance) throws Exception {
        Matcher port = Pattern.compile("started on port (\\d+)")
                .matcher(Example.awaitOutput(instance, "Started BillingApplication"));
        assertThat(port.find()).isTrue();
        HttpClient client = HttpClient.newHttpClient();
        Map.of("health/mandate", "\"UP\"", "mandate", "\"leader\":\"instance-", "metrics", "mandate.client.terms.held")
                .forEach((path, text) -> {
                    HttpRequest request = HttpRequest.newBuilder(
                                    URI.create("http://localhost:" + port.group(1) + "/actuator/" + path))
                            .build();
                    eventually(
                            path + " has " + text,
                            () -> client.send(request, HttpResponse.BodyHandlers.ofString())
                                    .body(),
                            body -> body.contains(text));
                });
    }

    private static void restart(StoreProcess instance) throws Exception {
        Files.delete(instance.log());
        instance.restart();
        awaitHealthy(instance);
    }

    private OffsetDateTime logged(String event, String token) throws IOException {
        StringBuilder logs = new StringBuilder();
        for (StoreProcess instance : billing.instances) {
            logs.append(Files.readString(instance.log()));
        }
        return TERM.matcher(logs)
                .results()
                .filter(line -> line.group(2).equals(event) && line.group(3).equals(token))
                .map(line -> OffsetDateTime.parse(line.group(1)))
                .findAny()
                .orElseThrow();
    }
}
