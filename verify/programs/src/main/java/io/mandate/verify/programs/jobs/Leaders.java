package io.mandate.verify.programs.jobs;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;

/** Starts further instances of a program. */
final class Leaders {
    /** The TTL of an instance that is to be replaced. */
    static final Duration TTL = Duration.ofSeconds(3);

    private Leaders() {}

    /** Runs a class in a process of its own, and returns when that process has printed a line. */
    static Process start(Class<?> main, String url) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = System.getProperty("java.class.path");
        Process process = new ProcessBuilder(java, "-XX:TieredStopAtLevel=1", "-cp", classPath, main.getName(), url)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        process.inputReader(StandardCharsets.UTF_8).readLine();
        return process;
    }

    /** Tells the parent that this instance is ready, and ends the instance if its parent ends. */
    static void awaitFault() throws IOException {
        System.out.println("ready");
        System.in.readAllBytes();
        Shop.end();
    }
}
