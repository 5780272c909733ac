package io.mandate.bench;

import io.mandate.server.log.LogBatch;
import io.mandate.server.log.SegmentLog;
import io.mandate.server.log.SegmentLogOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * Measures the log of a node: batches with an entry of 200 bytes for each group, one after the other, as a node writes
 * them under load. Prints their number per second, and their latency.
 *
 * <pre>
 * cd verify/bench
 * java -cp "target/classes:$(cat target/class-path)" io.mandate.bench.LogAppends [DIRECTORY [SECONDS]]
 * </pre>
 */
final class LogAppends {
    private static final int ENTRY_BYTES = 200;
    private static final int KEPT = 100_000;
    private static final int[] GROUPS = {1, 16, 64};

    private LogAppends() {}

    public static void main(String[] arguments) throws IOException {
        Path parent = arguments.length > 0 ? Path.of(arguments[0]) : Path.of(System.getProperty("java.io.tmpdir"));
        long seconds = arguments.length > 1 ? Long.parseLong(arguments[1]) : 3;
        System.out.println("groups  batches/s  p50 us  p99 us");
        for (int groups : GROUPS) {
            measure(parent, groups, 1);
            Histogram micros = measure(parent, groups, seconds);
            System.out.printf(
                    "%6d  %9d  %6d  %6d%n",
                    groups,
                    micros.getTotalCount() / seconds,
                    micros.getValueAtPercentile(50),
                    micros.getValueAtPercentile(99));
        }
    }

    private static Histogram measure(Path parent, int groups, long seconds) throws IOException {
        Path directory = Files.createTempDirectory(parent, "log-appends");
        Histogram micros = new Histogram(3);
        try (SegmentLog log = SegmentLog.open(directory, SegmentLogOptions.forGroups(groups, true))) {
            List<byte[]> entry = List.of(new byte[ENTRY_BYTES]);
            long now = System.nanoTime();
            long untilNanos = now + TimeUnit.SECONDS.toNanos(seconds);
            for (long index = 1; now - untilNanos < 0; index++) {
                LogBatch batch = new LogBatch();
                for (int group = 0; group < groups; group++) {
                    batch.append(group, index, entry);
                    if (index % KEPT == 0) {
                        batch.truncatePrefix(group, index - KEPT / 2);
                    }
                }
                log.write(batch);
                long then = System.nanoTime();
                micros.recordValue((then - now) / 1_000);
                now = then;
            }
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
        return micros;
    }
}
