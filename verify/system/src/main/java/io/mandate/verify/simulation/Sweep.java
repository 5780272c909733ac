package io.mandate.verify.simulation;

import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Runs a range of seeds on one thread and prints totals: the main class of {@code ./dev seeds}. */
public final class Sweep {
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

    private Sweep() {}

    /**
     * Exits as {@link Replay} does.
     *
     * @param arguments a {@link SeededKind} or {@code all}, the first seed, the number of seeds, and optionally a
     *     planted fault
     */
    public static void main(String[] arguments) {
        System.exit(run(List.of(arguments), System.out, System.err));
    }

    static int run(List<String> arguments, PrintStream out, PrintStream err) {
        try {
            if (arguments.size() < 3 || arguments.size() > 4) {
                throw new IllegalArgumentException(
                        "expected a simulation, the first seed, the number of seeds and at most one fault: "
                                + arguments);
            }
            long first = Replay.seed(arguments.get(1));
            if (!arguments.get(2).matches("[1-9]\\d{0,8}")) {
                throw new IllegalArgumentException(
                        "'" + arguments.get(2) + "' is no number of seeds: name one from 1 to 999999999");
            }
            String fault = arguments.size() == 4 ? arguments.get(3) : "NONE";
            boolean held = true;
            for (SeededKind kind : kinds(arguments.get(0))) {
                held &= sweep(kind, first, Long.parseLong(arguments.get(2)), fault, out);
            }
            return held ? Replay.HELD : Replay.VIOLATED;
        } catch (IllegalArgumentException refused) {
            err.println("dev: " + refused.getMessage());
            return Replay.REFUSED;
        }
    }

    private static List<SeededKind> kinds(String name) {
        List<SeededKind> all = List.of(SeededKind.values());
        return name.equals("all")
                ? all
                : List.of(SeededKind.named(name)
                        .orElseThrow(() -> new IllegalArgumentException(
                                "there is no simulation '" + name + "': use all, or one of " + all)));
    }

    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    private static boolean sweep(SeededKind kind, long first, long seeds, String fault, PrintStream out) {
        long beginNanos = cpuNanos();
        Map<String, Found> byInvariant = new TreeMap<>();
        long terms = 0;
        long pauses = 0;
        long jumps = 0;
        long violated = 0;
        for (long i = 0; i < seeds; i++) {
            long seed = first + i;
            Outcome outcome = kind.run(seed, fault, Trace.OFF);
            terms += outcome.terms();
            pauses += outcome.pauses();
            jumps += outcome.jumps();
            violated += outcome.violations().isEmpty() ? 0 : 1;
            outcome.violations().forEach((invariant, message) -> {
                Found found = byInvariant.computeIfAbsent(invariant, unseen -> new Found(message));
                if (found.seeds++ < SEEDS_SHOWN) {
                    found.firstSeeds.add(seed);
                }
            });
        }
        out.printf(
                Locale.ROOT,
                "%s: %,d seeds from %d, %,d terms, %,d pauses and %,d clock jumps inside tasks, %,d seeds violated, "
                        + "%.1f s of CPU time%n",
                kind,
                seeds,
                first,
                terms,
                pauses,
                jumps,
                violated,
                (cpuNanos() - beginNanos) / 1e9);
        byInvariant.forEach((invariant, found) -> out.printf(
                Locale.ROOT,
                "  %s in %,d seeds, first %s%n    ./dev seed %s %d%s: %s%n",
                invariant,
                found.seeds,
                found.firstSeeds,
                kind,
                found.firstSeeds.get(0),
                fault.equals("NONE") ? "" : " " + fault,
                found.firstMessage));
        return violated == 0;
    }
}
