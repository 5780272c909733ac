package io.mandate.conformance;

import io.mandate.conformance.Product.Server;
import io.mandate.conformance.Result.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;

/** The results of all stores as Markdown: a summary, the suites, and each check that failed or did not apply. */
final class ConformancePage {
    private static final String HEAD = """
            # Conformance

            These are the results of the [test kit's](../library/testing.md) conformance suites on
            [each store](../library/stores/index.md), at commit %s.
            `./dev conformance` runs them and writes this page.

            A *real server* is the product that the row names. An *emulator* stands in for a service, which may behave
            differently and was not tested. *Never run* means that the code follows the store's documentation, and no
            suite has met that store.

            ✓: all checks that apply have passed. ✗: one has failed. Empty: that run had no result for this suite.

            """;

    private final SortedMap<String, TestedStore> stores;
    private final StringBuilder page = new StringBuilder();

    private ConformancePage(SortedMap<String, TestedStore> stores) {
        this.stores = stores;
    }

    /**
     * Writes the page.
     *
     * @param stores by name
     * @param commit at which they were tested
     */
    static String of(SortedMap<String, TestedStore> stores, List<Suite> suites, String commit) {
        ConformancePage result = new ConformancePage(stores);
        result.page.append(HEAD.formatted(commit));
        result.summary(suites);
        result.page.append(section(suites));
        result.exceptions(suites);
        return result.page.toString();
    }

    private void summary(List<Suite> suites) {
        List<String> titles = new ArrayList<>(List.of("store", "run on", "version", "tests in"));
        suites.forEach(suite -> titles.add(suite.title()));
        page.append(header(titles));
        stores.forEach((name, store) -> {
            List<String> cells = new ArrayList<>(List.of(
                    name,
                    store.server().text(),
                    store.version().isEmpty() && store.server() != Server.NONE ? "not reported" : store.version(),
                    store.modules().stream().map(module -> "`" + module + "`").collect(Collectors.joining(", "))));
            suites.forEach(suite -> cells.add(summary(store, suite)));
            page.append(row(cells));
        });
    }

    private static String summary(TestedStore store, Suite suite) {
        List<Kind> kinds =
                suite.checks().stream().map(check -> store.result(check).kind()).toList();
        if (kinds.contains(Kind.FAILED)) {
            return "✗";
        }
        long run = kinds.stream().filter(kind -> kind != Kind.NOT_RUN).count();
        return run == 0 ? "" : run == kinds.size() ? "✓" : run + " of " + kinds.size();
    }

    /** The part of the page that depends only on the test kit. */
    static String section(List<Suite> suites) {
        return "\n## The suites\n\n"
                + header(List.of("suite", "checks", "subject"))
                + suites.stream()
                        .map(suite -> row(List.of(
                                suite.title(), String.valueOf(suite.checks().size()), suite.text())))
                        .collect(Collectors.joining());
    }

    private void exceptions(List<Suite> suites) {
        page.append("\n## Exceptions\n\n").append(header(List.of("check", "stores", "result")));
        for (Suite suite : suites) {
            for (Check check : suite.checks()) {
                Map<String, List<String>> storesByResult = new LinkedHashMap<>();
                stores.forEach((name, store) -> exception(store.result(check))
                        .ifPresent(result -> storesByResult
                                .computeIfAbsent(result, first -> new ArrayList<>())
                                .add(name)));
                storesByResult.forEach(
                        (result, names) -> page.append(row(List.of(check.rule(), String.join(", ", names), result))));
            }
        }
    }

    private static Optional<String> exception(Result result) {
        return switch (result.kind()) {
            case NOT_RUN, PASSED -> Optional.empty();
            case FAILED -> Optional.of("**failed**");
            case SKIPPED -> Optional.of("does not apply: " + result.reason());
        };
    }

    private static String header(List<String> titles) {
        return row(titles) + "|---".repeat(titles.size()) + "|\n";
    }

    private static String row(List<String> cells) {
        return cells.stream().collect(Collectors.joining(" | ", "| ", " |\n"));
    }
}
