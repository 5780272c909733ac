package io.mandate.verify.simulation;

import io.mandate.verify.simulation.raft.RaftSimulation;
import io.mandate.verify.simulation.store.Profile;
import io.mandate.verify.simulation.store.StoreSimulation;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs a range of seeds of {@code raft} or {@code store}, and adds up what they did and which faults took effect. */
final class ServerSweep {
    private final String kind;
    private final Findings findings = new Findings();
    private final Map<String, Long> work = new LinkedHashMap<>();
    private final Map<String, Long> faults = new TreeMap<>();

    private ServerSweep(String kind) {
        this.kind = kind;
    }

    static boolean knows(String kind) {
        return kind.equals("raft") || kind.equals("store");
    }

    /**
     * Returns whether every invariant held.
     *
     * @param profile NONE for all seeds; for the store, the name of the only {@link Profile} whose seeds are run
     */
    static boolean run(String kind, long first, long seeds, String profile, PrintStream out) {
        LongPredicate wanted = seedsOf(kind, profile);
        ServerSweep sweep = new ServerSweep(kind);
        long beginNanos = Sweep.cpuNanos();
        long run = 0;
        for (long i = 0; i < seeds; i++) {
            if (wanted.test(first + i)) {
                sweep.run(first + i);
                run++;
            }
        }
        out.printf(
                Locale.ROOT,
                "%s: %,d seeds from %d, %s, %,d seeds violated, %.1f s of CPU time%n  faults: %s%n",
                kind,
                run,
                first,
                list(sweep.work),
                sweep.findings.violatedSeeds(),
                (Sweep.cpuNanos() - beginNanos) / 1e9,
                list(sweep.faults));
        sweep.findings.print(kind, "NONE", out);
        return sweep.findings.violatedSeeds() == 0;
    }

    private static LongPredicate seedsOf(String kind, String profile) {
        if (kind.equals("raft") || profile.equals("NONE")) {
            SeededKind.requireNone(profile);
            return seed -> true;
        }
        Profile only = Arrays.stream(Profile.values())
                .filter(known -> known.name().equalsIgnoreCase(profile))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "there is no profile '" + profile + "': use one of " + Arrays.toString(Profile.values())));
        return seed -> Profile.of(seed) == only;
    }

    /** An exception must not cost the totals of all other seeds. */
    private void run(long seed) {
        String violation;
        try {
            violation = kind.equals("raft") ? raft(seed) : store(seed);
        } catch (RuntimeException | AssertionError thrown) {
            violation = "Exception: " + thrown;
        }
        if (violation != null) {
            findings.add(seed, Map.of(violation.replaceFirst("(?s)^(at \\d+ ms: )?([^:]*).*", "$2"), violation));
        }
    }

    private @Nullable String raft(long seed) {
        RaftSimulation.Result result = new RaftSimulation(seed).run();
        work.merge("changes", result.changes(), Long::sum);
        work.merge("terms", result.terms(), Long::sum);
        result.faults().forEach((fault, count) -> faults.merge(fault, count, Long::sum));
        return result.violation();
    }

    private @Nullable String store(long seed) {
        StoreSimulation.Result result = new StoreSimulation(seed).run();
        work.merge("acknowledged writes", result.acknowledged(), Long::sum);
        work.merge("terms", result.terms(), Long::sum);
        work.merge("loaded snapshots", result.snapshots(), Long::sum);
        result.faults().forEach((fault, count) -> faults.merge(fault.toString(), count, Long::sum));
        return result.violation();
    }

    private static String list(Map<String, Long> counts) {
        return counts.entrySet().stream()
                .map(count -> String.format(Locale.ROOT, "%,d %s", count.getValue(), count.getKey()))
                .collect(Collectors.joining(", "));
    }
}
