package io.mandate.bench.page;

import io.mandate.verify.report.Plot;
import io.mandate.verify.report.Template;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Fills each placeholder of the resource {@code performance.template} with a table, its notes and its plot. A section
 * whose parts have no results keeps the figures of the earlier page, if {@link Runs} says where they come from.
 */
final class Page {
    private final Template template = Template.of(Page.class, "/performance.template");
    private final Map<String, String> places = new HashMap<>();
    private final Path results;
    private final Path docs;
    private final EarlierPage earlier;
    private final Runs runs;

    private Page(Path results, Path docs) throws IOException {
        this.results = results;
        this.docs = docs;
        this.earlier = EarlierPage.read(docs.resolve("performance.md"));
        this.runs = new Runs(docs.resolve("performance-runs.tsv"));
    }

    /** The arguments are the directory of the results, and that of the page. */
    public static void main(String... arguments) throws IOException {
        new Page(Path.of(arguments[0]), Path.of(arguments[1])).write();
    }

    private void write() throws IOException {
        Files.createDirectories(docs.resolve("images"));
        fill("spring", SpringSection::of);
        fill("outbox", JobSections::outbox);
        fill("first-write", GuardSections::firstWrite);
        fill("short-ttl", ElectionSections::shortTtl);
        fill(
                "leaderless",
                ElectionSections::leaderless,
                List.of("mandate", "postgresql", "zookeeper", "kubernetes", "etcd"));
        fill("enforcement", GuardSections::enforcement);
        fill("billing", JobSections::billing);
        fill("job-partitions", JobSections::partitions);
        fill("store", StoreSections::besideEtcd);
        fill("rolling", StoreSections::rollingRestart);
        fill("tls", StoreSections::tls);
        fill("groups", StoreSections::groups);
        places.put("runs", wrap(runs.summary(), ""));
        Files.writeString(docs.resolve("performance.md"), template.fill(places));
        runs.write();
    }

    /** A section sees only the results of its own part, so it cannot compare them with another run. */
    private void fill(String part, Function<Findings, Section> layout) throws IOException {
        fill(part, layout, List.of(part));
    }

    private void fill(String place, Function<Findings, Section> layout, List<String> parts) throws IOException {
        Findings found = new Findings();
        for (String part : parts) {
            Findings ofPart = Findings.read(results.resolve(part + ".json"));
            runs.add(part, ofPart);
            found.addAll(ofPart);
        }
        Optional<String> before = earlier.place(template, place);
        if (found.isEmpty() && before.isPresent() && parts.stream().anyMatch(runs::hasEarlier)) {
            parts.forEach(runs::keepEarlier);
            places.put(place, before.get());
        } else {
            Section section = layout.apply(found);
            places.put(place, section.table().markdownOfFigures() + list(found.notes()) + image(section.plot(), place));
        }
    }

    /** Writes the plot, and returns the Markdown that shows it. Without samples there is neither that nor a file. */
    private String image(Plot plot, String name) throws IOException {
        String link = "images/performance-" + name + ".svg";
        if (plot.isEmpty()) {
            Files.deleteIfExists(docs.resolve(link));
            return "";
        }
        Files.writeString(docs.resolve(link), plot.svg());
        return "![" + plot.title() + "](" + link + ")";
    }

    private static String list(List<String> items) {
        return items.stream().map(item -> "- " + wrap(item, "  ")).collect(Collectors.joining("\n", "\n", "\n\n"));
    }

    private static String wrap(String text, String indent) {
        return text.replaceAll("(.{1,118})(?: |$)", "$1\n" + indent).strip();
    }
}
