package com.example.shop;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the example once, as a process, and reads what it has printed. */
@Tag("slow")
class StoryTest {
    private static String output = "";
    private static String duringPartition = "";
    private static String afterPartition = "";

    @BeforeAll
    static void run(@TempDir Path directory) throws Exception {
        Path printed = directory.resolve("output.txt");
        Process process = new ProcessBuilder(List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        "target/classes" + File.pathSeparator + Files.readString(Path.of("target/class-path")),
                        Story.class.getName(),
                        directory.toString()))
                .redirectError(directory.resolve("errors.txt").toFile())
                .redirectOutput(printed.toFile())
                .start();
        try {
            boolean ended = process.waitFor(5, TimeUnit.MINUTES);
            output = Files.readString(printed);
            assertThat(ended && process.exitValue() == 0)
                    .as("ends well, after%n%s%s", output, Files.readString(directory.resolve("errors.txt")))
                    .isTrue();
        } finally {
            process.destroyForcibly();
        }
        int healing = output.indexOf("The partition heals");
        duringPartition = output.substring(0, healing);
        afterPartition = output.substring(healing);
    }

    @Test
    void theViewsAreCountedOnBothSidesAndConverge() {
        assertThat(duringPartition).contains("A counts 5, B counts 5, C counts 4");
        assertThat(afterPartition).contains("A counts 9, B counts 9, C counts 9");
    }

    @Test
    void theStockAsACrdtIsSoldTwice() {
        assertThat(duringPartition)
                .contains("has 1 item left")
                .containsPattern("stock, as a CRDT: +C says \"sold\", A says \"sold\"");
        assertThat(afterPartition).containsPattern("stock, as a CRDT: +-1 left");
    }

    @Test
    void theStockUnderALeaderIsSoldOnceAndTheMinorityWaits() {
        assertThat(duringPartition).containsPattern("stock, under a leader: +C still waits .*, A says \"sold\"");
        assertThat(afterPartition).containsPattern("stock, under a leader: +0 left, C says \"sold out\"");
    }

    @Test
    void theReadmeShowsWhatTheExamplePrints() throws Exception {
        String readme = Files.readString(Path.of("README.md"));

        assertThat(withoutSeconds(readme).lines())
                .containsSequence(withoutSeconds(output).lines().toList());
    }

    private static String withoutSeconds(String text) {
        return text.replaceAll("after \\d+ s", "after some seconds");
    }
}
