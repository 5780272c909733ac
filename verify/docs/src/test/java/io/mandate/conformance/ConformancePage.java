package io.mandate.conformance;

import io.mandate.conformance.Product.Server;
import io.mandate.conformance.Result.Kind;
import io.mandate.verify.report.Table;
import io.mandate.verify.report.Template;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;

/** The results of all stores as Markdown: a summary, the suites, and each check that failed or did not apply. */
final class ConformancePage {
    private static final Template PAGE = new Template("""
            # Conformance

            These are the results of the [test kit's](../library/testing.md) conformance suites on
            [each store](../library/stores/index.md), at commit {{commit}}.
            `./dev conformance` runs them and writes this page.

            A *real server* is the product that the row names. An *emulator* stands in for a service, which may behave
            differently and was not tested. *Never run* means that the code follows the store's documentation, and no
            suite has met that store.

            ✓: all checks that apply have passed. ✗: one has failed. Empty: that run had no result for this suite.

            {{summary}}
            {{suites}}
            ## Exceptions

            {{exceptions}}
            """);

    private ConformancePage() {}

    /**
     * Writes the page.
     *
     * @param stores by name
     * @param commit at which they were tested
     */
    static String of(SortedMap<String, TestedStore> stores, List<Suite> suites, String commit) {
        return PAGE.fill(Map.of(
                "commit",
                commit,
                "summary",
                summary(stores, suites),
                "suites",
                section(suites),
                "exceptions",
                exceptions(stores, suites)));
    }

    private static String summary(SortedMap<String, TestedStore> stores, List<Suite> suites) {
        Table table = new Table(
                "store", "run on", "version", "tests in", suites.stream().map(Suite::title));
        stores.forEach((name, store) -> table.row(
                name,
                store.server().text(),
                store.version().isEmpty() && store.server() != Server.NONE ? "not reported" : store.version(),
                store.modules().stream().map(module -> "`" + module + "`").collect(Collectors.joining(", ")),
                suites.stream().map(suite -> summary(store, suite))));
        return table.markdown();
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
        Table table = new Table("suite", "checks", "subject");
        suites.forEach(suite -> table.row(suite.title(), suite.checks().size(), suite.text()));
        return "\n## The suites\n\n" + table.markdown();
    }

    private static String exceptions(SortedMap<String, TestedStore> stores, List<Suite> suites) {
        Table table = new Table("check", "stores", "result");
        for (Suite suite : suites) {
            for (Check check : suite.checks()) {
                Map<String, List<String>> storesByResult = new LinkedHashMap<>();
                stores.forEach((name, store) -> exception(store.result(check))
                        .ifPresent(result -> storesByResult
                                .computeIfAbsent(result, first -> new ArrayList<>())
                                .add(name)));
                storesByResult.forEach((result, names) -> table.row(check.rule(), String.join(", ", names), result));
            }
        }
        return table.markdown();
    }

    private static Optional<String> exception(Result result) {
        return switch (result.kind()) {
            case NOT_RUN, PASSED -> Optional.empty();
            case FAILED -> Optional.of("**failed**");
            case SKIPPED -> Optional.of("does not apply: " + result.reason());
        };
    }
}
