package io.mandate.verify.nemesis.application;

import io.mandate.verify.nemesis.rig.Journal;
import io.mandate.verify.nemesis.rig.Programs;
import io.mandate.verify.process.ServerProcess;
import io.mandate.verify.result.Result;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What processes use over time, and whether it has stopped growing. */
final class Footprints {
    /** A tenth more than before is flat, and so is more by the slack, in which such a thing comes and goes. */
    enum Measure {
        HEAP_KIB(2 << 10),
        DIRECT_KIB(4 << 10),
        DESCRIPTORS(8),
        THREADS(6),
        DISK_KIB(64 << 10);

        private final long slack;

        Measure(long slack) {
            this.slack = slack;
        }
    }

    private record Series(String owner, Measure measure) {}

    private static final Pattern LIVE_BYTES = Pattern.compile("Total +\\d+ +(\\d+)");

    /** The JVM counts direct buffers there, also those that Netty frees itself. */
    private static final Pattern OTHER_KIB = Pattern.compile("Other \\(reserved=\\d+KB, committed=(\\d+)KB");

    private final Map<Series, List<Long>> samples = new LinkedHashMap<>();

    /** Makes the process collect its garbage. */
    void ofProcess(String owner, ServerProcess process) throws IOException {
        add(owner, Measure.HEAP_KIB, ask(process, "GC.class_histogram", LIVE_BYTES) >> 10);
        add(owner, Measure.DIRECT_KIB, ask(process, "VM.native_memory", OTHER_KIB));
        try (Stream<Path> open = Files.list(Path.of("/proc/" + process.pid() + "/fd"))) {
            add(owner, Measure.DESCRIPTORS, open.count());
        }
        add(owner, Measure.THREADS, process.threads());
    }

    private static long ask(ServerProcess process, String command, Pattern number) {
        String answer = Programs.run(Programs.ofJdk("jcmd"), process.pid(), command);
        return Long.parseLong(number.matcher(answer)
                .results()
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(command + " has answered " + answer))
                .group(1));
    }

    /** A file that is deleted meanwhile has no length. */
    void ofDirectory(String owner, Path directory) {
        add(owner, Measure.DISK_KIB, bytes(directory.toFile()) >> 10);
    }

    private static long bytes(File file) {
        File[] within = file.listFiles();
        return within == null
                ? file.length()
                : Stream.of(within).mapToLong(Footprints::bytes).sum();
    }

    void add(String owner, Measure measure, long value) {
        samples.computeIfAbsent(new Series(owner, measure), unseen -> new ArrayList<>())
                .add(value);
    }

    String latest() {
        return samples.entrySet().stream()
                .map(series -> series.getKey().owner + " " + series.getKey().measure + " "
                        + series.getValue().get(series.getValue().size() - 1))
                .collect(Collectors.joining(", "));
    }

    /** Compares the peak of the last third with that of the second. In the first, pools and caches fill. */
    void judge(Result result, Journal journal) {
        samples.forEach((series, values) -> {
            int third = values.size() / 3;
            long before = Collections.max(values.subList(third, 2 * third));
            long after = Collections.max(values.subList(2 * third, values.size()));
            result.add(
                    "footprint",
                    series.owner + " " + series.measure + " " + Collections.max(values.subList(0, third)) + " " + before
                            + " " + after);
            if (after > before + Math.max(before / 10, series.measure.slack)) {
                journal.found("GROWS: " + series.measure + " of " + series.owner + " from " + before + " to " + after);
            }
        });
    }
}
