package io.mandate.conformance;

import io.mandate.conformance.Result.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Collectors;

/** The results of all stores as Markdown: a summary, then a table for each suite. */
final class ConformancePage {
    private static final String HEAD = """
            # Conformance

            What the conformance suites of the [test kit](guides/testing.md) have found on each store.
            [Which store?](guides/which-store.md) helps to choose one. `./dev conformance` runs all of them and writes
            this page; a test notices when a check or an adapter is missing here.

            Tested at commit %s.

            ✓ has passed. ✗ has failed. A letter: does not apply, for the reason below the table. Empty: was not run.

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
        suites.forEach(result::details);
        return result.page.toString();
    }

    private void summary(List<Suite> suites) {
        List<String> titles = new ArrayList<>(List.of("store", "version", "tests in"));
        suites.forEach(suite -> titles.add(suite.title()));
        header(titles, 3);
        stores.forEach((name, store) -> {
            List<String> cells = new ArrayList<>(List.of(
                    name,
                    store.version().isEmpty() ? "not reported" : store.version(),
                    store.modules().stream().map(module -> "`" + module + "`").collect(Collectors.joining(", "))));
            suites.forEach(suite -> cells.add(summary(store, suite)));
            row(cells);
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

    private void details(Suite suite) {
        page.append("\n## ").append(suite.title()).append("\n\n");
        if (!suite.text().isEmpty()) {
            page.append(suite.text()).append("\n\n");
        }
        List<String> titles = new ArrayList<>(List.of("check"));
        titles.addAll(stores.keySet());
        header(titles, 1);
        List<String> reasons = new ArrayList<>();
        for (Check check : suite.checks()) {
            List<String> cells = new ArrayList<>(List.of(check.rule()));
            stores.values().forEach(store -> cells.add(cell(store.result(check), reasons)));
            row(cells);
        }
        for (int i = 0; i < reasons.size(); i++) {
            page.append(i == 0 ? "\n" : "")
                    .append("- ")
                    .append(letter(i))
                    .append(": ")
                    .append(reasons.get(i))
                    .append('\n');
        }
    }

    private static String cell(Result result, List<String> reasons) {
        return switch (result.kind()) {
            case NOT_RUN -> "";
            case PASSED -> "✓";
            case FAILED -> "✗";
            case SKIPPED -> {
                if (!reasons.contains(result.reason())) {
                    reasons.add(result.reason());
                }
                yield letter(reasons.indexOf(result.reason()));
            }
        };
    }

    private static String letter(int index) {
        return Character.toString('a' + index);
    }

    /** @param left columns at the left, which have texts; the others have marks */
    private void header(List<String> titles, int left) {
        row(titles);
        row(titles.stream()
                .map(title -> titles.indexOf(title) < left ? "-" : ":-:")
                .toList());
    }

    /** Without blanks, so that a line has room for many stores. */
    private void row(List<String> cells) {
        page.append(cells.stream().collect(Collectors.joining("|", "|", "|\n")));
    }
}
