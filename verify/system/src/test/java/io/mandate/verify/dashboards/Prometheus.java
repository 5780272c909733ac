package io.mandate.verify.dashboards;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonParser;
import io.mandate.fixtures.ExternalTool;
import io.mandate.testkit.StoreProcess;
import io.mandate.verify.process.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** A real Prometheus that scrapes {@code /metrics} of some targets, as one job. */
final class Prometheus implements AutoCloseable {
    static final String JOB = "tested";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String address = "127.0.0.1:" + StoreProcess.freePort();
    private final List<String> targets;
    private final ServerProcess process;

    private Prometheus(Path binary, Path directory, List<String> targets) throws IOException {
        this.targets = targets;
        this.process = ServerProcess.start(
                "prometheus",
                List.of(
                        binary.toString(),
                        "--config.file=prometheus.yml",
                        "--storage.tsdb.path=data",
                        "--web.listen-address=" + address),
                directory,
                directory.resolve("log"));
    }

    /** Starts it for targets of the form host:port. It needs some seconds until its first scrape. */
    static Prometheus scraping(List<String> targets, Path parent) throws IOException {
        Path directory = Files.createTempDirectory(parent, "prometheus");
        Files.writeString(directory.resolve("prometheus.yml"), """
                scrape_configs:
                  - job_name: %s
                    scrape_interval: 1s
                    static_configs:
                      - targets: %s
                """.formatted(JOB, new Gson().toJson(targets)));
        return new Prometheus(ExternalTool.PROMETHEUS.path(), directory, targets);
    }

    /** The names of all samples on the targets' own pages. */
    Set<String> servedMetrics() throws IOException, InterruptedException {
        Set<String> names = new TreeSet<>();
        for (String target : targets) {
            get(target + "/metrics").body().lines().forEach(line -> names.add(line.split("[{ ]", 2)[0]));
        }
        return names;
    }

    /** Whether a query has a result that is a number. A query that Prometheus refuses fails the test. */
    boolean answers(String query) throws IOException, InterruptedException {
        assertThat(process.isAlive()).as(process::logTail).isTrue();
        if (!process.logContains("Server is ready")) {
            return false;
        }
        HttpResponse<String> answer =
                get(address + "/api/v1/query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8));
        assertThat(answer.statusCode()).as("%s: %s", query, answer.body()).isEqualTo(200);
        return JsonParser.parseString(answer.body())
                .getAsJsonObject()
                .getAsJsonObject("data")
                .getAsJsonArray("result")
                .asList()
                .stream()
                .anyMatch(series -> !series.getAsJsonObject()
                        .getAsJsonArray("value")
                        .get(1)
                        .getAsString()
                        .equals("NaN"));
    }

    private HttpResponse<String> get(String place) throws IOException, InterruptedException {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://" + place)).build(), HttpResponse.BodyHandlers.ofString());
    }

    @Override
    public void close() {
        process.close();
    }
}
