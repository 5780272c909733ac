package example.jobs;

import io.mandate.testkit.StoreProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Starts instances of the application {@code shop} as processes of their own. */
final class Processes {
    private Processes() {}

    static StoreProcess start(Class<?> main, String database, List<String> arguments) throws IOException {
        Stream<String> command = Stream.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName(),
                "--spring.application.name=shop",
                "--spring.datasource.url=" + database);
        return StoreProcess.start(
                directory -> Stream.concat(command, arguments.stream()).toList());
    }
}
