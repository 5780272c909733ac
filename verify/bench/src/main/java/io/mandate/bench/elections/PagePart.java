package io.mandate.bench.elections;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.mandate.bench.SideBySide;
import io.mandate.bench.billing.BillingFaults;
import io.mandate.bench.guards.EnforcementCost;
import io.mandate.bench.guards.FirstGuardedWrite;
import io.mandate.bench.guards.ShortTtlCost;
import io.mandate.bench.jobs.OutboxRates;
import io.mandate.bench.jobs.PartitionScaling;
import io.mandate.bench.page.Findings;
import io.mandate.bench.spring.SpringJobs;
import io.mandate.fixtures.ExternalTool;
import io.mandate.fixtures.ServedStore;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine;

/** Measures one part of the page and writes its result. {@code verify/bench/page} starts a JVM for each. */
final class PagePart {
    private static final Pattern LIBRARY =
            Pattern.compile("(curator-recipes|db-scheduler|jobrunr|transact|shedlock-core|kubernetes-client|jetcd-core"
                    + "|postgres-binaries)(?:-linux-\\w+)?-([0-9.]+(?:-m\\d+)?)\\.jar");

    private final Findings findings = new Findings();
    private final boolean smoke = Boolean.getBoolean("mandate.bench.short");
    private final Path directory;

    private PagePart(Path directory) {
        this.directory = directory;
    }

    /** The arguments are the part, the file for its result, and a directory for data and logs */
    public static void main(String[] arguments) {
        try {
            new PagePart(Path.of(arguments[2])).record(arguments[0], Path.of(arguments[1]));
            System.exit(0);
        } catch (Throwable failed) {
            // Threads of the clients would keep the JVM alive.
            failed.printStackTrace();
            System.exit(1);
        }
    }

    private void record(String part, Path result) throws Exception {
        findings.fact("commit", System.getProperty("mandate.bench.commit") + (smoke ? ", a smoke test" : ""));
        findings.fact("day", LocalDate.now(ZoneOffset.UTC).toString());
        findings.fact(
                "machine",
                String.format(
                        Locale.ROOT,
                        "%s, %d cores, %.0f GiB, Linux %s, JDK %s",
                        field("/proc/cpuinfo", "model name").orElse(System.getProperty("os.arch")),
                        Runtime.getRuntime().availableProcessors(),
                        megabytes("/proc/meminfo", "MemTotal") * 1e6 / (1 << 30),
                        System.getProperty("os.version").replaceAll("[-+].*", ""),
                        System.getProperty("java.version")));
        Executors.newSingleThreadScheduledExecutor()
                .scheduleAtFixedRate(
                        () -> findings.add(
                                "run",
                                "load",
                                ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage()),
                        0,
                        10,
                        TimeUnit.SECONDS);
        findings.fact(
                "versions",
                LIBRARY.matcher(System.getProperty("java.class.path"))
                        .results()
                        .map(jar -> jar.group(1) + " " + jar.group(2))
                        .sorted()
                        .collect(Collectors.joining(", ")));
        long startNanos = System.nanoTime();
        measure(part);
        findings.add("run", "minutes", (System.nanoTime() - startNanos) / 60e9);
        findings.write(result);
    }

    private void measure(String part) throws Exception {
        switch (part) {
            case "mandate" -> leaderless(StoreKind.MANDATE, Library.MANDATE, Library.EARLY);
            case "postgresql" ->
                leaderless(
                        StoreKind.POSTGRESQL, Library.MANDATE, Library.EARLY, Library.SHEDLOCK, Library.ADVISORY_LOCK);
            case "zookeeper" -> leaderless(StoreKind.ZOOKEEPER, Library.CURATOR);
            case "kubernetes" -> leaderless(StoreKind.KUBERNETES, Library.FABRIC8);
            case "etcd" -> leaderless(StoreKind.ETCD, Library.JETCD);
            case "first-write" -> FirstGuardedWrite.measure(findings, smoke ? 1 : 10, ShedLockWriter.class, directory);
            case "short-ttl" -> ShortTtlCost.measure(findings, Duration.ofSeconds(smoke ? 4 : 60), directory);
            case "enforcement" -> EnforcementCost.measure(findings, smoke ? 10 : 500);
            case "spring" -> SpringJobs.measure(findings, smoke, directory);
            case "outbox" -> OutboxRates.measure(findings, smoke, directory);
            case "job-partitions" -> PartitionScaling.measure(findings, smoke, directory);
            case "billing" -> BillingFaults.measure(findings, smoke ? 1 : 3);
            case "store" ->
                sideBySide("--benchmarks start,cold,rss,cas,reads,fanout,renew,idle,handover,grant,failover"
                        + " --cluster-warmup 10 --seconds 3 --idle-seconds 10 --kills 2");
            case "rolling" -> sideBySide("--benchmarks rolling --cluster-warmup 10");
            case "tls" -> sideBySide("--tls --benchmarks cas --cluster-warmup 15 --seconds 3");
            case "groups" ->
                sideBySide("--only mandate --benchmarks groups --group-counts 1,16 --cluster-warmup 40 --seconds 4"
                        + " --idle-seconds 10 --kills 1");
            default -> throw new IllegalArgumentException("no part " + part);
        }
    }

    private void leaderless(StoreKind store, Library... libraries) throws Exception {
        try (ServedStore running = store.start(directory)) {
            for (Library library : libraries) {
                new Leaderless(library, running.address(), directory)
                        .measure(findings, library.title + " on " + store.title, smoke ? 1 : 10);
            }
        }
    }

    private void sideBySide(String options) throws IOException {
        Path json = directory.resolve("side-by-side.json");
        Files.deleteIfExists(json);
        List<String> arguments = new ArrayList<>(List.of((options + (smoke ? " --short" : "")).split(" ", -1)));
        findings.note("`verify/bench/run " + String.join(" ", arguments) + "`");
        arguments.add("--json=" + json);
        // What has failed is void in the report, or there is no report.
        new CommandLine(new SideBySide()).execute(arguments.toArray(String[]::new));
        JsonObject report = JsonParser.parseString(Files.readString(json)).getAsJsonObject();
        // All metrics of a measurement are void for the same reason.
        Set<String> voids = new LinkedHashSet<>();
        for (JsonElement metric : report.getAsJsonArray("metrics")) {
            String id = metric.getAsJsonObject().get("id").getAsString();
            String work = metric.getAsJsonObject().get("work").getAsString();
            for (String product : List.of("etcd", "mandate")) {
                JsonObject side = metric.getAsJsonObject().getAsJsonObject(product);
                side.getAsJsonArray("samples").forEach(sample -> findings.add(product, id, sample.getAsDouble()));
                side.getAsJsonArray("voids")
                        .forEach(why ->
                                voids.add(product + ", " + work + ": a sample is void: `" + why.getAsString() + "`"));
            }
        }
        voids.forEach(findings::note);
        if (report.getAsJsonObject("facts").has("etcd")) {
            Process etcd = new ProcessBuilder(ExternalTool.ETCD.path().toString(), "--version").start();
            findings.fact(
                    "etcd", etcd.inputReader(StandardCharsets.UTF_8).readLine().replace(" Version:", ""));
        }
    }

    /** A size in a file of {@code /proc}. */
    static double megabytes(String file, String name) throws IOException {
        return Long.parseLong(field(file, name).orElseThrow().replace(" kB", "")) * 1024 / 1e6;
    }

    private static Optional<String> field(String file, String name) throws IOException {
        return Files.readAllLines(Path.of(file)).stream()
                .filter(line -> line.startsWith(name))
                .map(line -> line.substring(line.indexOf(':') + 1).strip())
                .findFirst();
    }
}
