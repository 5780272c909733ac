package io.mandate.verify.nemesis;

import io.mandate.verify.nemesis.Outcome.Verdict;
import io.mandate.verify.process.ProcessCluster;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Runs the scenarios that have no result yet, and prints the totals. {@code verify/nemesis/run} starts it. */
public final class Nemesis {
    private static final int FAILED = 1;
    private static final int CANNOT_RUN = 2;
    private static final int VOID = 3;

    private Nemesis() {}

    /** The arguments are the subject, the first seed, their number, and the directories of results and of scratch. */
    public static void main(String[] arguments) {
        System.setProperty(ProcessCluster.KEEP_PROPERTY, "true");
        Subject subject = Subject.valueOf(arguments[0].toUpperCase(Locale.ROOT));
        List<Scenario> scenarios = LongStream.iterate(Long.parseLong(arguments[1]), seed -> seed + 1)
                .limit(Long.parseLong(arguments[2]))
                .mapToObj(seed -> Scenario.of(seed, subject))
                .toList();
        try {
            requirePrograms(subject, scenarios);
            Workshop workshop = new Workshop(subject, Network.create(), Path.of(arguments[4]));
            List<Outcome> outcomes = new ArrayList<>();
            for (Scenario scenario : scenarios) {
                outcomes.add(runOnce(workshop, scenario, Path.of(arguments[3], "seed-" + scenario.seed())));
            }
            System.exit(printTotals(outcomes, System.out));
        } catch (IOException | IllegalStateException | AssertionError failure) {
            System.err.println("nemesis: " + failure.getMessage());
            System.exit(CANNOT_RUN);
        }
    }

    /** A server that is missing is named now, and not after an hour. */
    private static void requirePrograms(Subject subject, List<Scenario> scenarios) {
        subject.binary();
        if (scenarios.stream().anyMatch(Scenario::upgrades)) {
            Subject.RELEASED.binary();
        }
    }

    private static Outcome runOnce(Workshop workshop, Scenario scenario, Path directory) throws IOException {
        Path file = directory.resolve("outcome.txt");
        boolean earlier = Files.exists(file);
        if (!earlier) {
            Files.createDirectories(directory);
            new ScenarioRun(scenario, directory).run(workshop).write(file);
        }
        Outcome outcome = Outcome.read(file);
        System.out.println(
                "seed " + scenario.seed() + " " + outcome.verdict() + (earlier ? " earlier: " : ": ") + scenario);
        Stream.concat(outcome.findings().stream(), outcome.gaps().stream())
                .forEach(line -> System.out.println("  " + line));
        return outcome;
    }

    /** Returns the exit code. */
    static int printTotals(List<Outcome> outcomes, PrintStream out) {
        out.println("\nfaults that fired:");
        for (Fault fault : Fault.values()) {
            long fired = outcomes.stream()
                    .flatMap(outcome -> outcome.fired().stream())
                    .filter(fault::equals)
                    .count();
            out.printf(Locale.ROOT, "%6d %s%n", fired, fault);
        }
        out.printf(
                Locale.ROOT,
                "%,d operations, %,d acknowledged writes, %,d renewals%n%d passed, %d void, %d failed%n",
                outcomes.stream().mapToLong(Outcome::operations).sum(),
                outcomes.stream().mapToLong(Outcome::acknowledged).sum(),
                outcomes.stream().mapToLong(Outcome::renewals).sum(),
                count(outcomes, Verdict.PASSED),
                count(outcomes, Verdict.VOID),
                count(outcomes, Verdict.FAILED));
        if (count(outcomes, Verdict.FAILED) > 0) {
            return FAILED;
        }
        return count(outcomes, Verdict.VOID) > 0 ? VOID : 0;
    }

    private static long count(List<Outcome> outcomes, Verdict verdict) {
        return outcomes.stream().filter(outcome -> outcome.verdict() == verdict).count();
    }
}
