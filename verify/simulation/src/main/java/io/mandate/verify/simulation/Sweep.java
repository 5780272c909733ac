package io.mandate.verify.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.mandate.verify.simulation.shared.Outcome;
import io.mandate.verify.simulation.shared.Trace;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.slf4j.LoggerFactory;

/** Runs a range of seeds on one thread and prints totals: the main class of {@code ./dev seeds}. */
public final class Sweep {
    private Sweep() {}

    /**
     * Exits as {@link Replay} does.
     *
     * @param arguments a {@link SeededKind}, {@code all} of these, {@code raft} or {@code store}; the first seed; the
     *     number of seeds; and optionally a planted fault, or a profile of the store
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
            String fault = arguments.size() == 4 ? arguments.get(3) : "NONE";
            if (ServerSweep.knows(arguments.get(0))) {
                boolean held = ServerSweep.run(arguments.get(0), first, Long.parseLong(arguments.get(2)), fault, out);
                return held ? Replay.HELD : Replay.VIOLATED;
            }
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
                                "there is no simulation '" + name + "': use raft, store, all, or one of " + all)));
    }

    static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    private static boolean sweep(SeededKind kind, long first, long seeds, String fault, PrintStream out) {
        long beginNanos = cpuNanos();
        Findings findings = new Findings();
        long terms = 0;
        long pauses = 0;
        long jumps = 0;
        Map<String, Long> counts = new LinkedHashMap<>();
        for (long i = 0; i < seeds; i++) {
            long seed = first + i;
            Outcome outcome = kind.run(seed, fault, Trace.OFF);
            terms += outcome.terms();
            pauses += outcome.pauses();
            jumps += outcome.jumps();
            outcome.counts().forEach((what, count) -> counts.merge(what, count, Long::sum));
            findings.add(seed, outcome.violations());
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
                findings.violatedSeeds(),
                (cpuNanos() - beginNanos) / 1e9);
        counts.forEach((what, count) -> out.printf(Locale.ROOT, "  %,11d %s%n", count, what));
        findings.print(kind, fault, out);
        return findings.violatedSeeds() == 0;
    }
}
