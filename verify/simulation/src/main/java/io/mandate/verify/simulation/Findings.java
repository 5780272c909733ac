package io.mandate.verify.simulation;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The violations in a range of seeds, by invariant, and the excused seeds, by their excuse. */
final class Findings {
    private static final int SEEDS_SHOWN = 10;

    /** The seeds that violate one invariant, or have one excuse. */
    private static final class Found {
        final List<Long> firstSeeds = new ArrayList<>();
        final String firstMessage;
        long seeds;

        Found(String firstMessage) {
            this.firstMessage = firstMessage;
        }

        void add(long seed) {
            if (seeds++ < SEEDS_SHOWN) {
                firstSeeds.add(seed);
            }
        }
    }

    private final Map<String, Found> byInvariant = new TreeMap<>();
    private final Map<String, Found> byExcuse = new TreeMap<>();
    private final Map<Long, String> violations = new TreeMap<>();
    private final Map<Long, String> excuses = new TreeMap<>();

    void add(long seed, SeededKind.Run run) {
        String violation = run.violation();
        if (violation != null) {
            violations.put(seed, violation);
        }
        run.violations()
                .forEach((invariant, message) -> byInvariant
                        .computeIfAbsent(invariant, unseen -> new Found(message))
                        .add(seed));
        String excuse = run.excuse();
        if (excuse != null) {
            byExcuse.computeIfAbsent(excuse, Found::new).add(seed);
            excuses.put(seed, excuse);
        }
    }

    long excusedSeeds() {
        return excuses.size();
    }

    long violatedSeeds() {
        return violations.size();
    }

    Sweep.Summary summary(Map<String, Long> totals) {
        return new Sweep.Summary(totals, violations, excuses);
    }

    /** Prints each excuse, and each invariant with the command that replays its first seed. */
    void print(SeededKind kind, String fault, PrintStream out) {
        byExcuse.forEach((excuse, found) -> out.printf(
                Locale.ROOT, "  excused by %s: %,d seeds, first %s%n", excuse, found.seeds, found.firstSeeds));
        byInvariant.forEach((invariant, found) -> out.printf(
                Locale.ROOT,
                "  %s in %,d seeds, first %s%n    ./dev seed %s %d%s: %s%n",
                invariant,
                found.seeds,
                found.firstSeeds,
                kind,
                found.firstSeeds.getFirst(),
                fault.equals(SeededKind.NONE) ? "" : " " + fault,
                found.firstMessage));
    }
}
