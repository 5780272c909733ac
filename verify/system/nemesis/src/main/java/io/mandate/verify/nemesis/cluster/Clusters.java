package io.mandate.verify.nemesis.cluster;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.mandate.verify.nemesis.rig.Seeds;
import io.mandate.verify.result.Result;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Runs scenarios of clusters, one after the other. Several processes can share a range of seeds. */
public final class Clusters {
    private static final String BOTH = "both";

    private final Size size;
    private final Path results;
    private final Path scratch;
    private final Network network = Network.create();
    private final Set<String> printed = new HashSet<>();

    private Clusters(Size size, Path results, Path scratch) {
        this.size = size;
        this.results = results;
        this.scratch = scratch;
    }

    /** Returns the server's results. With "both" they are those of this build, and etcd's are printed beside them. */
    public static List<Result> run(String server, Seeds seeds, Size size, Path results, Path scratch)
            throws IOException {
        List<Subject> subjects = server.equals(BOTH)
                ? List.of(Subject.MANDATE, Subject.ETCD)
                : List.of(Subject.valueOf(server.toUpperCase(Locale.ROOT)));
        // A server that is missing is named now, and not after an hour.
        for (Subject subject : subjects) {
            subject.binary();
            if (seeds.all().stream()
                    .anyMatch(seed -> Scenario.of(seed, size, subject).upgrades())) {
                Subject.RELEASED.binary();
            }
        }
        Clusters clusters = new Clusters(size, results, scratch);
        for (long seed : seeds.all()) {
            for (Subject subject : subjects) {
                clusters.runUnlessTaken(subject, seed);
            }
        }
        List<Result> all = clusters.awaitAll(subjects.get(0), seeds);
        if (server.equals(BOTH)) {
            Comparison comparison = new Comparison(all, clusters.awaitAll(Subject.ETCD, seeds));
            System.out.println("\n" + comparison.plans().text() + "\n"
                    + comparison.totals().text());
        }
        return all;
    }

    /** Returns the names of the faults that small plans can have. */
    public static List<String> smallFaults() {
        return Scenario.SMALL_FAULTS.stream().map(Fault::name).toList();
    }

    private void runUnlessTaken(Subject subject, long seed) throws IOException {
        try (FileChannel file = lockFile(subject, seed);
                FileLock lock = file.tryLock()) {
            if (lock != null) {
                print(subject, seed, once(subject, seed));
            }
        }
    }

    /** Runs what another process has taken and not finished. */
    private List<Result> awaitAll(Subject subject, Seeds seeds) throws IOException {
        List<Result> all = new ArrayList<>();
        for (long seed : seeds.all()) {
            try (FileChannel file = lockFile(subject, seed)) {
                // Closing the file releases the lock.
                FileLock _ = file.lock();
                Result result = once(subject, seed);
                print(subject, seed, result);
                all.add(result);
            }
        }
        return all;
    }

    private void print(Subject subject, long seed, Result result) {
        String name = subject.directory() + ", seed " + seed;
        if (printed.add(name)) {
            result.print(name, Scenario.of(seed, size, subject).toString(), System.out);
        }
    }

    private Result once(Subject subject, long seed) throws IOException {
        return Result.once(
                directory(subject, seed),
                (empty, directory) -> new ScenarioRun(Scenario.of(seed, size, subject), empty, directory)
                        .run(new Workshop(subject, network, scratch)));
    }

    private FileChannel lockFile(Subject subject, long seed) throws IOException {
        return FileChannel.open(
                Files.createDirectories(directory(subject, seed)).resolve("lock"), CREATE, WRITE);
    }

    private Path directory(Subject subject, long seed) {
        return results.resolve(size.directory).resolve(subject.directory()).resolve("seed-" + seed);
    }
}
