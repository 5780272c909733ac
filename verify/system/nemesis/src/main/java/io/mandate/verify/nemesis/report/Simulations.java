package io.mandate.verify.nemesis.report;

import io.mandate.verify.nemesis.rig.Seeds;
import io.mandate.verify.result.Result;
import io.mandate.verify.simulation.Sweep;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.xml.sax.SAXException;

/** Keeps the totals of the simulations as results. */
public final class Simulations {
    private static final long SEEDS_PER_SLICE = 10_000;

    private Simulations() {}

    public static List<Result> sweep(String kind, Seeds seeds, Path results) throws IOException {
        List<Result> all = new ArrayList<>();
        for (long done = 0; done < seeds.count(); done += SEEDS_PER_SLICE) {
            Seeds slice = new Seeds(seeds.first() + done, Math.min(SEEDS_PER_SLICE, seeds.count() - done));
            Result result = Result.once(
                    results.resolve("simulations/" + kind + "/" + slice.first() + "+" + slice.count()),
                    (empty, directory) -> sweep(kind, slice, empty, directory));
            result.print(kind, result.text("totals"), System.out);
            all.add(result);
        }
        return all;
    }

    private static void sweep(String kind, Seeds seeds, Result result, Path directory) throws IOException {
        Path output = directory.resolve("output.txt");
        int code;
        try (PrintStream out = new PrintStream(output.toFile(), StandardCharsets.UTF_8)) {
            code = Sweep.run(List.of(kind, Long.toString(seeds.first()), Long.toString(seeds.count())), out, out);
        }
        List<String> lines = Files.readAllLines(output);
        if (code == Result.CANNOT_RUN) {
            throw new IOException(lines.get(0));
        }
        result.add("first", seeds.first()).add("seeds", seeds.count()).add("totals", lines.get(0));
        Pattern.compile("([0-9,]+) (terms|seeds violated|seeds excused)")
                .matcher(lines.get(0))
                .results()
                .forEach(total -> result.add(
                        total.group(2).replace("seeds ", ""), total.group(1).replace(",", "")));
        lines.stream().filter(line -> line.contains("excused by")).forEach(line -> result.add("excuse", line.strip()));
        lines.stream().filter(line -> line.contains("./dev seed")).forEach(line -> result.found(line.strip()));
    }

    /** Each test in these reports of Failsafe has planted one mistake, and has passed if it was convicted. */
    public static Result countMistakes(List<String> reports, Path results) throws IOException {
        return Result.once(results.resolve("mistakes/all"), (result, directory) -> {
            for (String report : reports) {
                Element suite = suite(Path.of(report));
                long planted = Long.parseLong(suite.getAttribute("tests"));
                long missed = Stream.of("failures", "errors", "skipped")
                        .mapToLong(name -> Long.parseLong(suite.getAttribute(name)))
                        .sum();
                String name = suite.getAttribute("name").replaceFirst(".*\\.", "");
                result.add("convicted", name + " " + planted + " " + (planted - missed));
                if (missed > 0) {
                    result.found("NOT_CONVICTED: " + missed + " mistakes of " + name);
                }
            }
        });
    }

    private static Element suite(Path report) throws IOException {
        try {
            return DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(report.toFile())
                    .getDocumentElement();
        } catch (SAXException | ParserConfigurationException unreadable) {
            throw new IOException(report + " is no report of Failsafe", unreadable);
        }
    }
}
