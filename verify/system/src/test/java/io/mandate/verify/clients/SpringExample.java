package io.mandate.verify.clients;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The Spring example as a process. */
final class SpringExample {
    private SpringExample() {}

    /** @param module the folder of {@code examples} whose Spring Boot runs it */
    static List<String> command(String module, String... arguments) throws IOException {
        Path built = Path.of("../../examples", module, "target").toAbsolutePath();
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                built.resolve("classes") + File.pathSeparator + Files.readString(built.resolve("class-path")),
                "com.example.billing.BillingApplication"));
        command.addAll(List.of(arguments));
        return command;
    }
}
