package io.mandate.verify.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.mandate.verify.simulation.SeededKind.Run;
import io.mandate.verify.simulation.shared.Trace;
import io.mandate.verify.simulation.store.Profile;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Runs a range of seeds on one thread and prints totals: the main class of {@code ./dev seeds}. */
public final class Sweep {
    /**
     * What a range of seeds has found.
     *
     * @param totals the counts of the first line of the output, such as the terms
     * @param violations the first violation of each seed that has one
     * @param excuses the excuse of each seed of which less than everything was demanded
     */
    public record Summary(Map<String, Long> totals, Map<Long, String> violations, Map<Long, String> excuses) {}

    private Sweep() {}

    /** Returns the names of all simulations. */
    public static List<String> kinds() {
        return Stream.of(SeededKind.values()).map(SeededKind::toString).toList();
    }

    /** Runs seeds of one simulation without a planted fault, and prints what {@link #main} prints. */
    public static Summary summarize(String kind, long first, long seeds, PrintStream out) {
        return sweep(SeededKind.named(kind), first, seeds, SeededKind.NONE, out);
    }

    /**
     * Exits as {@link Replay} does.
     *
     * @param arguments a {@link SeededKind}, or {@code all} for those of the library; the first seed; the number of
     *     seeds; and optionally a planted fault, or a profile of the store
     */
    public static void main(String[] arguments) {
        // Otherwise every fault of every seed would be logged.
        ((Logger) LoggerFactory.getLogger("io.mandate.server")).setLevel(Level.OFF);
        System.exit(run(List.of(arguments), System.out, System.err));
    }

    /** As {@link #main}, and returns the exit code. */
    public static int run(List<String> arguments, PrintStream out, PrintStream err) {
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
            String name = arguments.getFirst();
            String option = arguments.size() == 4 ? arguments.get(3) : SeededKind.NONE;
            boolean held = true;
            for (SeededKind kind : name.equals("all") ? SeededKind.ofTheLibrary() : Set.of(SeededKind.named(name))) {
                held &= sweep(kind, first, Long.parseLong(arguments.get(2)), option, out)
                        .violations()
                        .isEmpty();
            }
            return held ? Replay.HELD : Replay.VIOLATED;
        } catch (IllegalArgumentException refused) {
            err.println("dev: " + refused.getMessage());
            return Replay.REFUSED;
        }
    }

    /** The option of the store is a profile, and that of the others a planted fault. */
    private static Summary sweep(SeededKind kind, long first, long seeds, String option, PrintStream out) {
        Profile only = kind == SeededKind.STORE && !option.equals(SeededKind.NONE)
                ? SeededKind.constant("profile", Profile.class, option)
                : null;
        String fault = only == null ? option : SeededKind.NONE;
        kind.requireFault(fault);
        long beginNanos = cpuNanos();
        Findings findings = new Findings();
        Map<String, Long> totals = new LinkedHashMap<>();
        Map<String, Long> counts = new LinkedHashMap<>();
        long done = 0;
        for (long i = 0; i < seeds; i++) {
            if (only == null || Profile.of(first + i) == only) {
                Run run = runSeed(kind, first + i, fault);
                run.totals().forEach((what, count) -> totals.merge(what, count, Long::sum));
                run.counts().forEach((what, count) -> counts.merge(what, count, Long::sum));
                findings.add(first + i, run);
                done++;
            }
        }
        out.printf(Locale.ROOT, "%s: %,d seeds from %d, ", kind, done, first);
        totals.forEach((what, count) -> out.printf(Locale.ROOT, "%,d %s, ", count, what));
        if (kind == SeededKind.STORE) {
            long clean = done - findings.excusedSeeds() - findings.violatedSeeds();
            out.printf(Locale.ROOT, "%,d seeds clean, %,d seeds excused, ", clean, findings.excusedSeeds());
        }
        double seconds = (cpuNanos() - beginNanos) / 1e9;
        out.printf(Locale.ROOT, "%,d seeds violated, %.1f s of CPU time%n", findings.violatedSeeds(), seconds);
        counts.forEach((what, count) -> out.printf(Locale.ROOT, "  %,11d %s%n", count, what));
        findings.print(kind, fault, out);
        return findings.summary(totals);
    }

    /** Counts an exception as a violation: it must not cost the totals of all other seeds. */
    private static Run runSeed(SeededKind kind, long seed, String fault) {
        try {
            return kind.run(seed, fault, Trace.OFF);
        } catch (RuntimeException | AssertionError thrown) {
            return Run.endedBy("Exception: " + thrown, Map.of(), Map.of());
        }
    }

    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }
}
