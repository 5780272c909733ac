package io.mandate.bench;

import io.mandate.bench.harness.Settings;
import io.mandate.bench.harness.WakeUp;
import io.mandate.bench.metric.Benchmark;
import io.mandate.bench.metric.Metrics;
import io.mandate.bench.metric.Product;
import io.mandate.bench.metric.Results;
import io.mandate.bench.report.JsonReport;
import io.mandate.bench.report.TextReport;
import io.mandate.fixtures.ExternalTool;
import io.mandate.verify.process.ServerBinary;
import io.mandate.verify.process.ServerKind;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Measures etcd and Mandate in turn on this machine, and prints a comparison. Started by {@code verify/bench/run}. */
@Command(
        name = "verify/bench/run",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Measures etcd and Mandate in turn, three nodes each, and prints a table of medians and ratios.")
public final class SideBySide implements Callable<Integer> {
    /** Set by {@code verify/bench/run}: the commit that is measured. */
    private static final String COMMIT_PROPERTY = "mandate.bench.commit";

    private static final String RECORDING = "-XX:StartFlightRecording=settings=profile,filename=";
    private static final int EXIT_VOID = 3;
    private static final long COLD_MILLIS = 10_000;
    private static final int RESIDENT_WRITES = 300_000;

    @Option(
            names = {"--benchmarks", "--rows"},
            defaultValue = "all",
            description = "Comma-separated: start, cold, cas, reads, rss, fanout, renew, idle, grant, handover, "
                    + "failover, rolling, groups. Default: all.")
    private String benchmarks = "all";

    @Option(names = "--only", description = "etcd or mandate: measure one product, without ratios.")
    private @Nullable String only;

    @Option(
            names = "--earlier",
            paramLabel = "LAUNCHER",
            defaultValue = "${env:EARLIER_LAUNCHER}",
            description = "Also measure this build of Mandate in each round ($$EARLIER_LAUNCHER).")
    private @Nullable Path earlier;

    @Option(
            names = "--rounds",
            defaultValue = "3",
            description = "Rounds; each measures both. Default: ${DEFAULT-VALUE}.")
    private int rounds;

    @Option(
            names = "--seconds",
            defaultValue = "5",
            description = "Seconds measured in every loop. Default: ${DEFAULT-VALUE}.")
    private double seconds;

    @Option(
            names = "--warmup",
            defaultValue = "3",
            description = "Seconds of warm-up before that. Default: ${DEFAULT-VALUE}.")
    private double warmupSeconds;

    @Option(
            names = {"--cluster-warmup", "--heat"},
            defaultValue = "20",
            description = "Seconds of warm-up with writes on each new cluster, and with reads before they are "
                    + "measured; up to three times as many on a slow machine. Default: ${DEFAULT-VALUE}.")
    private double clusterWarmupSeconds;

    @Option(names = "--idle-seconds", defaultValue = "20", description = "Default: ${DEFAULT-VALUE}.")
    private double idleSeconds;

    @Option(
            names = "--watchers",
            defaultValue = "1000",
            description = "Watchers in the benchmark fanout. Default: ${DEFAULT-VALUE}.")
    private int watchers;

    @Option(
            names = "--kills",
            defaultValue = "5",
            description = "Leaders killed in each round. Default: ${DEFAULT-VALUE}.")
    private int kills;

    @Option(
            names = "--group-counts",
            split = ",",
            description = "Numbers of groups to measure. Default: 1,4,16,64; with --short, 4.")
    private List<Integer> groupCounts = new ArrayList<>();

    @Option(
            names = "--leader-only",
            description = "Connect all three connections of the loops to the leader, instead of one to each node.")
    private boolean leaderOnly;

    @Option(
            names = "--client-threads",
            defaultValue = "1",
            description = "Event loops of the load generator. Default: ${DEFAULT-VALUE}.")
    private int clientThreads;

    @Option(names = "--short", description = "Smoke test: every benchmark for a moment. The figures mean nothing.")
    private boolean smoke;

    @Option(
            names = "--profile",
            description = "Record Mandate's JVMs with Flight Recorder and print the hottest methods of each.")
    private boolean profile;

    @Option(
            names = "--json",
            defaultValue = "target/side-by-side.json",
            description = "The file for all samples. Default: ${DEFAULT-VALUE}.")
    private Path json = Path.of("target/side-by-side.json");

    @Option(
            names = "--tls",
            description = "Clients and members use mutual TLS. For the benchmarks start, cold, cas, reads.")
    private boolean tls;

    private final PrintStream out = System.out;

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new SideBySide()).setExpandAtFiles(false).execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Settings settings = smoke ? smokeSettings() : settings();
        Path directory = Files.createTempDirectory("mandate-bench-");
        try {
            Map<Product, ServerBinary> binaries = binaries(profile);
            if (!smoke) {
                // Otherwise the load generator's own JVM would be cold in the first round of the first product.
                out.println("warming up the load generator");
                runRound(settings.forLoadGeneratorWarmUp(), binaries(false), directory, new Results());
            }
            String wakeUpMicros = String.format(Locale.ROOT, "%.1f", WakeUp.medianMicros());
            Results results = measure(settings, binaries, directory);
            out.println();
            out.print(TextReport.render(results));
            out.println("Waking a thread took " + wakeUpMicros + " microseconds on this machine.");
            Map<String, String> facts = facts(settings, binaries);
            facts.put("wake-up, microseconds", wakeUpMicros);
            facts.put("tls", Boolean.toString(tls));
            write(JsonReport.render(facts, results));
            if (results.hasCrashed()) {
                return CommandLine.ExitCode.SOFTWARE;
            }
            return results.isVoid() ? EXIT_VOID : CommandLine.ExitCode.OK;
        } finally {
            delete(directory);
        }
    }

    private Results measure(Settings settings, Map<Product, ServerBinary> binaries, Path directory)
            throws InterruptedException {
        Results results = new Results();
        for (int round = 1; round <= settings.rounds(); round++) {
            out.println("round " + round + " of " + settings.rounds());
            runRound(settings, binaries, directory, results);
        }
        return results;
    }

    private void runRound(Settings settings, Map<Product, ServerBinary> binaries, Path directory, Results results)
            throws InterruptedException {
        for (Map.Entry<Product, ServerBinary> side : binaries.entrySet()) {
            new ProductRun(
                            side.getKey(),
                            side.getValue(),
                            directory,
                            settings,
                            results,
                            line -> out.println("  " + line))
                    .run();
        }
    }

    private Settings settings() {
        return new Settings(
                wanted(),
                rounds,
                COLD_MILLIS,
                millis(clusterWarmupSeconds),
                millis(warmupSeconds),
                millis(seconds),
                millis(idleSeconds),
                watchers,
                kills,
                RESIDENT_WRITES,
                leaderOnly,
                clientThreads,
                groupCounts.isEmpty() ? Metrics.GROUP_COUNTS : groupCounts,
                profile);
    }

    private Settings smokeSettings() {
        return new Settings(
                wanted(),
                1,
                300,
                0,
                100,
                300,
                300,
                50,
                1,
                10_000,
                leaderOnly,
                clientThreads,
                groupCounts.isEmpty() ? List.of(4) : groupCounts,
                profile);
    }

    private static long millis(double seconds) {
        return Math.round(seconds * 1000);
    }

    private Set<Benchmark> wanted() {
        try {
            return Benchmark.parse(benchmarks);
        } catch (IllegalArgumentException e) {
            throw wrong("--benchmarks", e.getMessage());
        }
    }

    private Map<Product, ServerBinary> binaries(boolean recorded) {
        Map<Product, ServerBinary> binaries = new EnumMap<>(Product.class);
        if (wants(Product.ETCD)) {
            try {
                binaries.put(Product.ETCD, ServerBinary.etcd(ExternalTool.ETCD.path()));
            } catch (IllegalStateException missing) {
                throw wrong("no etcd", String.valueOf(missing.getMessage()));
            }
        }
        if (wants(Product.MANDATE)) {
            binaries.put(Product.MANDATE, ServerBinary.mandate(jvmOptions(recorded)));
        }
        if (earlier != null) {
            binaries.put(Product.EARLIER, new ServerBinary(ServerKind.MANDATE, List.of(earlier.toString(), "server")));
        }
        binaries.replaceAll((product, binary) -> tls ? binary.withMutualTls() : binary);
        return binaries;
    }

    private static String[] jvmOptions(boolean recorded) {
        String configured = System.getenv().getOrDefault("MANDATE_JAVA_OPTS", "");
        String recording = recorded ? RECORDING + ProductRun.RECORDING_FILE : "";
        return Stream.of((configured + " " + recording).split("\\s+", -1))
                .filter(option -> !option.isEmpty())
                .toArray(String[]::new);
    }

    private boolean wants(Product product) {
        if (only == null) {
            return true;
        }
        try {
            return Product.valueOf(only.toUpperCase(Locale.ROOT)) == product;
        } catch (IllegalArgumentException e) {
            throw wrong("--only " + only, "etcd or mandate");
        }
    }

    private static ParameterException wrong(String what, @Nullable String why) {
        return new ParameterException(new CommandLine(new SideBySide()), what + ": " + why);
    }

    private static Map<String, String> facts(Settings settings, Map<Product, ServerBinary> binaries) {
        Map<String, String> facts = new LinkedHashMap<>();
        facts.put("finished", Instant.now().toString());
        facts.put("commit", System.getProperty(COMMIT_PROPERTY, "unknown"));
        facts.put("cores", Integer.toString(Runtime.getRuntime().availableProcessors()));
        facts.put("kernel", System.getProperty("os.name") + " " + System.getProperty("os.version"));
        facts.put("java", Runtime.version().toString());
        binaries.forEach((product, binary) -> facts.put(product.title(), String.join(" ", binary.command())));
        facts.putAll(settings.asFacts());
        return facts;
    }

    private void write(String report) throws IOException {
        Path file = json.toAbsolutePath();
        Path parent = file.getParent();
        if (parent != null) {
            Files.createDirectories(parent);
        }
        Files.writeString(file, report);
        out.println("\nall samples: " + file);
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> tree = Files.walk(directory)) {
            for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
