package io.mandate.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Properties and metrics. A name that ends with a star stands for all that begin so, and one of them must exist. */
class NamesTest {
    /** A property or a meter of Micrometer; not a package, a Maven property, a label of Kubernetes or a file. */
    private static final Pattern DOTTED =
            Pattern.compile("(?<![\\w./{<-])mandate\\.(?!io/|(?:ya?ml|service|jsa|log)\\b)[\\w.*-]*[\\w*]");

    private static final Pattern PROMETHEUS =
            Pattern.compile("(?<![\\w./-])(?:mandate|etcd|grpc_server|process)_[a-z][a-z0-9_]*\\*?");

    /** What Prometheus' format adds to the name of a meter. */
    private static final String SUFFIXES = "(_seconds)?(_total|_count|_sum|_bucket|_max)?";

    private static final Set<String> NO_METRICS = Set.of(
            "mandate_fence",
            "mandate_operation",
            "mandate_outbox",
            "mandate_writer",
            "mandate_begin",
            "mandate_once",
            "mandate_result",
            "mandate_commit",
            "etcd_api");

    /** MetricsTest compares this section with a real etcd. */
    private static final String NOT_SERVED = "## Metrics that are not served";

    private static final Set<String> DOTTED_NAMES = new HashSet<>();
    private static final Set<String> METRICS = new HashSet<>();

    @BeforeAll
    static void collectWhatExists() throws Exception {
        for (StarterProperties.Property property : StarterProperties.all()) {
            for (String name = property.name(); name.contains("."); name = name.substring(0, name.lastIndexOf('.'))) {
                DOTTED_NAMES.add(name);
            }
        }
        Set<String> library = Meters.ofTheLibrary();
        DOTTED_NAMES.addAll(library);
        // The keys of a run's MDC.
        DOTTED_NAMES.addAll(List.of("mandate.job", "mandate.slot", "mandate.token"));
        // Settings in PostgreSQL.
        DOTTED_NAMES.addAll(List.of("mandate.unguarded", "mandate.pgpool"));
        Stream.concat(library.stream(), Meters.ofANode().stream()).forEach(name -> METRICS.add(name.replace('.', '_')));
    }

    @Test
    void everyPropertyAndMeterInTheManualExists() {
        assertThat(unknown(Project.MANUAL, DOTTED, DOTTED_NAMES, "")).isEmpty();
    }

    @Test
    void everyPrometheusMetricInTheManualExists() {
        assertThat(unknown(Project.MANUAL, PROMETHEUS, METRICS, SUFFIXES)).isEmpty();
    }

    @Test
    void aMisspeltNameIsAFault() {
        List<Page> page = List.of(new Page("a.md", """
                `mandate.ttl` `mandate.store.*` `mandate.client.renewals` `mandate.store.uri` `mandate.stores.*`
                `mandate_client_terms_ended_seconds_count` `etcd_server_has_leader` `etcd_server_has_leaders`
                """));

        assertThat(unknown(page, DOTTED, DOTTED_NAMES, ""))
                .containsExactly("a.md:1: there is no mandate.store.uri", "a.md:1: there is no mandate.stores.*");
        assertThat(unknown(page, PROMETHEUS, METRICS, SUFFIXES))
                .containsExactly("a.md:2: there is no etcd_server_has_leaders");
    }

    /** The properties, meters and metrics that these pages name, and that do not exist. */
    static List<String> unknownNames(List<Page> pages) throws Exception {
        collectWhatExists();
        return Stream.of(unknown(pages, DOTTED, DOTTED_NAMES, ""), unknown(pages, PROMETHEUS, METRICS, SUFFIXES))
                .flatMap(List::stream)
                .toList();
    }

    private static List<String> unknown(List<Page> pages, Pattern names, Set<String> known, String suffixes) {
        return pages.stream()
                .flatMap(page -> page.without(NOT_SERVED).code())
                .flatMap(code -> code.find(names))
                .filter(name -> !NO_METRICS.contains(name.text()))
                .filter(name -> known.stream().noneMatch(each -> means(name.text(), each, suffixes)))
                .map(name -> name.fault("there is no " + name.text()))
                .toList();
    }

    private static boolean means(String written, String known, String suffixes) {
        if (written.endsWith("*")) {
            return known.startsWith(written.substring(0, written.length() - 1));
        }
        return written.startsWith(known) && written.substring(known.length()).matches(suffixes);
    }
}
