package io.mandate.verify.nemesis.report;

import io.mandate.verify.result.Result;
import io.mandate.verify.result.TestCase;
import io.mandate.verify.result.TestCase.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Turns Failsafe's reports into results, for the steps of a plan that Maven runs. */
public final class TestRuns {
    private static final Pattern SEEDS_OF_LOG = Pattern.compile("simulations/log/(\\d+)\\+(\\d+)");
    private static final Pattern FAILED_SEED = Pattern.compile("\\./dev seed log (\\d+)");

    private TestRuns() {}

    /** The slice is a directory below the results, with the reports of Failsafe. */
    public static Result record(Path results, String slice) throws IOException {
        Result recorded = Result.once(results.resolve(slice), (result, directory) -> {
            List<TestCase> tests = TestCase.readAll(directory);
            Matcher seeds = SEEDS_OF_LOG.matcher(slice);
            if (tests.stream().allMatch(test -> test.outcome() == Outcome.SKIPPED)) {
                result.gap("no test has run");
            } else if (seeds.matches()) {
                addSeeds(Long.parseLong(seeds.group(1)), Long.parseLong(seeds.group(2)), tests.get(0), result);
            } else {
                addTests(tests, result);
            }
        });
        recorded.print(slice, recorded.text("tests"), System.out);
        return recorded;
    }

    /** The test ends at the first seed that fails. */
    private static void addSeeds(long first, long count, TestCase test, Result result) {
        Matcher failed = FAILED_SEED.matcher(test.message());
        result.add("first", first);
        if (failed.find()) {
            result.add("seeds", Long.parseLong(failed.group(1)) - first + 1);
            result.found("seed " + failed.group(1) + ": " + failed.group() + " shows the violation");
        } else {
            result.add("seeds", count);
            addTests(List.of(test), result);
        }
    }

    /** Adds a line for each class, with the number of its tests and of those that passed. */
    private static void addTests(List<TestCase> tests, Result result) {
        tests.stream()
                .collect(Collectors.groupingBy(TestCase::simpleType, TreeMap::new, Collectors.toList()))
                .forEach((type, all) -> {
                    long passed = all.stream()
                            .filter(test -> test.outcome() == Outcome.PASSED)
                            .count();
                    result.add("tests", type + " " + all.size() + " " + passed);
                });
        tests.stream()
                .filter(test -> test.outcome() == Outcome.FAILED)
                .forEach(test ->
                        result.found("TEST_FAILED: " + test.simpleType() + "#" + test.name() + ": " + test.message()));
    }
}
