package io.mandate.verify.simulation;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The violations in a range of seeds, by invariant. */
final class Findings {
    private static final int SEEDS_SHOWN = 10;

    /** The seeds that violate one invariant. */
    private static final class Found {
        final List<Long> firstSeeds = new ArrayList<>();
        final String firstMessage;
        long seeds;

        Found(String firstMessage) {
            this.firstMessage = firstMessage;
        }
    }

    private final Map<String, Found> byInvariant = new TreeMap<>();
    private long violatedSeeds;

    /** @param violations the seed's messages, by invariant */
    void add(long seed, Map<String, String> violations) {
        violatedSeeds += violations.isEmpty() ? 0 : 1;
        violations.forEach((invariant, message) -> {
            Found found = byInvariant.computeIfAbsent(invariant, unseen -> new Found(message));
            if (found.seeds++ < SEEDS_SHOWN) {
                found.firstSeeds.add(seed);
            }
        });
    }

    long violatedSeeds() {
        return violatedSeeds;
    }

    /** Prints each invariant with the command that replays its first seed. */
    void print(SeededKind kind, String fault, PrintStream out) {
        byInvariant.forEach((invariant, found) -> out.printf(
                Locale.ROOT,
                "  %s in %,d seeds, first %s%n    ./dev seed %s %d%s: %s%n",
                invariant,
                found.seeds,
                found.firstSeeds,
                kind,
                found.firstSeeds.get(0),
                fault.equals(SeededKind.NONE) ? "" : " " + fault,
                found.firstMessage));
    }
}
