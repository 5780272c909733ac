package io.mandate.examples;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.testkit.StoreProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** An example in a process of its own. */
final class Example {
    private Example() {}

    static StoreProcess start(String example, String... classAndArguments) throws IOException {
        List<String> command = java();
        command.addAll(List.of("-cp", jars(example)));
        command.addAll(List.of(classAndArguments));
        return StoreProcess.start(directory -> command);
    }

    /** Returns the beginning of a command, for a JVM that starts quickly. */
    static List<String> java() {
        return new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC"));
    }

    static String awaitOutput(StoreProcess process, String text) {
        return eventually(
                "'" + text + "' is printed",
                Duration.ofMinutes(5),
                () -> Files.readString(process.log()),
                output -> output.contains(text));
    }

    /** The application's jar and those that it depends on. */
    static String jars(String example) throws IOException {
        Path target = Path.of(example, "target").toAbsolutePath();
        try (Stream<Path> files = Files.list(target)) {
            Path jar = files.filter(file -> file.toString().endsWith("-SNAPSHOT.jar"))
                    .findFirst()
                    .orElseThrow();
            return jar + File.pathSeparator + Files.readString(target.resolve("class-path"));
        }
    }
}
