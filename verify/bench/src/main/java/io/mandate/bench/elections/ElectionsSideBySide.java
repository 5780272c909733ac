package io.mandate.bench.elections;

import io.mandate.bench.harness.Percentiles;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Measures election libraries on the same servers, in turn, and prints a table. Started by
 * {@code verify/bench/elections}.
 */
@Command(
        name = "verify/bench/elections",
        mixinStandardHelpOptions = true,
        description = "Measures elections on each store, and those of other libraries on the same servers, in turn.")
final class ElectionsSideBySide implements Callable<Integer> {
    private static final double NANOS_PER_MILLI = 1e6;
    private static final double NANOS_PER_SECOND = 1e9;
    private static final int MANY = 100;

    @Parameters(description = "Stores: ${COMPLETION-CANDIDATES}. Default: all.", arity = "0..*")
    private Set<StoreKind> stores = EnumSet.allOf(StoreKind.class);

    @Option(
            names = "--rounds",
            defaultValue = "3",
            description = "Rounds; each measures all libraries of a store. Default: ${DEFAULT-VALUE}.")
    private int rounds;

    @Option(
            names = "--hand-overs",
            defaultValue = "10",
            description = "Hand-overs in each round, after one that does not count. Default: ${DEFAULT-VALUE}.")
    private int handOvers;

    @Option(
            names = "--kills",
            defaultValue = "5",
            description = "Leaders killed in each round. Default: ${DEFAULT-VALUE}.")
    private int kills;

    @Option(names = "--idle-seconds", defaultValue = "20", description = "Default: ${DEFAULT-VALUE}.")
    private int idleSeconds;

    private final PrintStream out = System.out;
    private final List<String> table = new ArrayList<>(List.of(
            "| store | library | hand-over, median | 99th percentile | take-over, median | longest"
                    + " | requests/s, 1 election | 100 |",
            "|---|---|--:|--:|--:|--:|--:|--:|"));

    /** The samples of one library on one store. */
    private static final class Samples {
        final List<Long> handOverNanos = new ArrayList<>();
        final List<Long> takeOverNanos = new ArrayList<>();
        double idleWithOne;
        double idleWithMany;
    }

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new ElectionsSideBySide())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        for (StoreKind store : stores) {
            Path directory = Files.createTempDirectory(Path.of("target"), "elections-");
            try (StoreKind.Running running = store.start(directory)) {
                measure(store, running, directory);
            } catch (AssertionError waitedInVain) {
                // Only an exception becomes an exit code, and threads of the clients would keep the JVM alive.
                throw new IllegalStateException(waitedInVain);
            }
        }
        out.println();
        table.forEach(out::println);
        return CommandLine.ExitCode.OK;
    }

    private void measure(StoreKind store, StoreKind.Running running, Path directory) throws Exception {
        Map<Library, Samples> samples = new EnumMap<>(Library.class);
        for (int round = 0; round < rounds; round++) {
            for (Library library : store.libraries()) {
                Samples found = samples.computeIfAbsent(library, first -> new Samples());
                Campaigns campaigns = new Campaigns(library, running);
                List<Long> delays = campaigns.handOver(1 + handOvers);
                found.handOverNanos.addAll(delays.subList(1, delays.size()));
                found.takeOverNanos.addAll(campaigns.takeOver(kills, directory));
            }
        }
        for (Map.Entry<Library, Samples> side : samples.entrySet()) {
            Campaigns campaigns = new Campaigns(side.getKey(), running);
            Duration window = Duration.ofSeconds(idleSeconds);
            side.getValue().idleWithOne = campaigns.idleRequests(1, window);
            side.getValue().idleWithMany = campaigns.idleRequests(MANY, window);
            table.add(row(store, side.getKey(), side.getValue()));
            out.println(table.get(table.size() - 1));
        }
    }

    private static String row(StoreKind store, Library library, Samples samples) {
        Percentiles handOver = percentiles(samples.handOverNanos);
        Percentiles takeOver = percentiles(samples.takeOverNanos);
        return String.format(
                Locale.ROOT,
                "| %s | %s | %.0f ms | %.0f ms | %.1f s | %.1f s | %.1f | %.1f |",
                store.title,
                library.title,
                handOver.at(50) / NANOS_PER_MILLI,
                handOver.at(99) / NANOS_PER_MILLI,
                takeOver.at(50) / NANOS_PER_SECOND,
                takeOver.at(100) / NANOS_PER_SECOND,
                samples.idleWithOne,
                samples.idleWithMany);
    }

    private static Percentiles percentiles(List<Long> nanos) {
        return new Percentiles(nanos.stream().mapToLong(Long::longValue).toArray());
    }
}
