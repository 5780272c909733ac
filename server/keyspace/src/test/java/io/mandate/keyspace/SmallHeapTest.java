package io.mandate.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Fills the heap of another JVM, where a command that needs unbounded memory ends the process. */
@Tag("integration")
class SmallHeapTest {
    @Test
    @Timeout(300)
    void aFullKeyspaceTakesNoMoreThanItCountsAndSurvivesItsLargestCommands() throws Exception {
        run(SmallHeap.class, SmallHeap.HEAP_MEGABYTES, "-XX:+UseSerialGC");
    }

    @Test
    @Timeout(300)
    void largeValuesTakeNoMoreThanTheyCountWithRegions() throws Exception {
        run(LargeValues.class, LargeValues.HEAP_MEGABYTES, "-XX:+UseG1GC");
    }

    private static void run(Class<?> main, int heapMegabytes, String collector) throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx" + heapMegabytes + "m",
                        collector,
                        "-XX:MarkSweepDeadRatio=0",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        location(Keyspace.class) + File.pathSeparator + location(SmallHeap.class),
                        main.getName())
                .redirectErrorStream(true)
                .start();
        try {
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor()).as(output).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    private static Path location(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }
}
