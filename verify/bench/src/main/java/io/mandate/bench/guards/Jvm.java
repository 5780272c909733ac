package io.mandate.bench.guards;

import io.mandate.demo.CandidateProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts the processes that write. */
final class Jvm {
    static final String CLASS_PATH = System.getProperty("java.class.path");

    private Jvm() {}

    /** Starts a class with the JVM's default compilers. */
    static CandidateProcess start(String classPath, Class<?> main, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-Dlogback.configurationFile=bench-logback.xml",
                "-cp",
                classPath,
                main.getName()));
        command.addAll(List.of(arguments));
        return CandidateProcess.start(main.getSimpleName(), command);
    }
}
