package io.mandate.verify.dashboards;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.yaml.snakeyaml.Yaml;

/**
 * The queries of a dashboard of Grafana, those of its variables included. In them {@code $job} is the tested job,
 * Grafana's own intervals are a minute, and every other variable matches everything.
 */
record Dashboard(List<String> queries) {
    private static final Pattern LABEL_VALUES = Pattern.compile("label_values\\((.+),\\s*(\\w+)\\)");

    /** Everything in a query that has letters and is no metric. Prometheus itself writes {@code up}. */
    private static final Pattern NO_METRIC = Pattern.compile("\"[^\"]*\"|\\{[^}]*}|\\[[^]]*]"
            + "|\\b(by|without|on|ignoring|group_left|group_right)\\s*\\([^)]*\\)"
            + "|\\w+\\b(?=\\s*(\\(|by\\b|without\\b))|\\b(and|or|unless|bool|offset|group_left|group_right|up)\\b");

    private static final Pattern NAME = Pattern.compile("\\b[a-zA-Z_][\\w:]*");

    /** Reads a file of the directory {@code dashboards}. */
    static Dashboard read(String file) throws IOException {
        return new Dashboard(
                queriesIn("", JsonParser.parseString(Files.readString(Path.of("../../deploy/grafana", file))))
                        .map(query -> query.replaceAll("\\$\\{(\\w+)}", "\\$$1")
                                .replace("$job", Prometheus.JOB)
                                .replaceAll("\\$__\\w+", "1m")
                                .replaceAll("\\$[a-z]\\w*", ".*"))
                        .toList());
    }

    /** The expressions of a group of alert rules, changed so that they have a value also while no alert fires. */
    static Dashboard ofAlerts(String group) throws IOException {
        Object rules = new Yaml().load(Files.readString(Path.of("../../deploy/grafana/alerts.yaml")));
        return new Dashboard(new Gson()
                .toJsonTree(rules).getAsJsonObject().getAsJsonArray("groups").asList().stream()
                        .filter(each ->
                                each.getAsJsonObject().get("name").getAsString().equals(group))
                        .flatMap(each -> queriesIn("", each))
                        .map(query ->
                                query.replaceAll(" (>|<|==) ", " $1 bool ").replace(" unless ", " or "))
                        .toList());
    }

    private static Stream<String> queriesIn(String name, JsonElement value) {
        if (value instanceof JsonObject object) {
            return object.entrySet().stream().flatMap(field -> queriesIn(field.getKey(), field.getValue()));
        }
        if (value instanceof JsonArray array) {
            return array.asList().stream().flatMap(item -> queriesIn("", item));
        }
        return switch (name) {
            case "expr" -> Stream.of(value.getAsString());
            case "query" -> LABEL_VALUES.matcher(value.getAsString()).results().map(variable -> variable.group(1));
            default -> Stream.empty();
        };
    }

    Set<String> metrics() {
        return queries.stream()
                .flatMap(query ->
                        NAME.matcher(NO_METRIC.matcher(query).replaceAll(" ")).results())
                .map(MatchResult::group)
                .collect(Collectors.toSet());
    }

    /**
     * Asserts that every query gets a number, and that the targets serve every metric that is named.
     *
     * @param activity is run again and again meanwhile, so that rates and quantiles have something to show
     */
    void assertAnsweredBy(Prometheus prometheus, Runnable activity) throws IOException, InterruptedException {
        Deque<String> open = new ArrayDeque<>(queries);
        eventually(
                "every query is answered",
                () -> {
                    activity.run();
                    while (!open.isEmpty() && prometheus.answers(open.getFirst())) {
                        open.removeFirst();
                    }
                    return Optional.ofNullable(open.peekFirst());
                },
                Optional::isEmpty);
        assertThat(metrics()).isNotEmpty().isSubsetOf(prometheus.servedMetrics());
    }
}
