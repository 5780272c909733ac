package io.mandate.cli.drivers;

import io.mandate.cli.connect.Driver;
import io.mandate.cli.environment.CallerEnvironment;
import io.mandate.cli.exit.FetchException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Has Maven fetch a driver into an installation. Maven knows the user's mirrors, proxies and credentials.
 *
 * @param maven the command that starts Maven
 */
record DriverFetch(Installation installation, String maven) {
    private static final Duration LIMIT = Duration.ofMinutes(30);

    /**
     * Fetches the driver. The installation is unchanged if Maven fails.
     *
     * @return the number of jars that were installed
     */
    int fetch(Driver driver) throws IOException, InterruptedException {
        requireWritable(installation.drivers());
        Optional<Path> clone = installation.cloneWith(driver);
        Path project = clone.isPresent()
                ? Files.createTempDirectory(Files.createDirectories(clone.get().resolve("target")), "drivers-")
                : Files.createTempDirectory("mandate-drivers-");
        try {
            Files.writeString(
                    project.resolve("pom.xml"), DriverProject.pom(driver, installation.libraries(), clone.isPresent()));
            int exitCode = runMaven(project, clone.isPresent());
            if (exitCode != 0) {
                throw new FetchException("Maven has not fetched " + driver.artifact() + " (exit code " + exitCode
                        + "): see its lines above"
                        + (driver.isAdapter() && clone.isEmpty()
                                ? ". If it finds no io.mandate, run 'mvn -Pquick install' in a clone of this version"
                                : ""));
            }
            return install(project.resolve(DriverProject.JARS));
        } finally {
            try (Stream<Path> files = Files.walk(project)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    private static void requireWritable(Path drivers) {
        String refusal =
                drivers + " cannot be written: run this as its owner, or name another directory in MANDATE_DRIVERS";
        try {
            if (!Files.isWritable(Files.isDirectory(drivers) ? drivers : Files.createDirectories(drivers))) {
                throw new FetchException(refusal);
            }
        } catch (IOException cannotCreate) {
            throw new FetchException(refusal);
        }
    }

    private int runMaven(Path project, boolean inClone) throws InterruptedException {
        List<String> command = new ArrayList<>(List.of(maven, "-q", "-B", "package"));
        if (inClone) {
            // Use the same profiles as the clone's launcher, which has built most of these modules already.
            command.addAll(List.of("-Pquick,launcher", "-pl", ":" + DriverProject.NAME, "-am"));
        }
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(project.toFile()).inheritIO();
        CallerEnvironment.restore(builder);
        if (inClone) {
            // The adapter is compiled, and the caller's JAVA_HOME may be too old for that.
            builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        }
        // Even in batch mode, Debian's Maven prints codes that reset the colours, also into a file.
        builder.environment().merge("MAVEN_OPTS", "-Djansi.noreset=true", (given, added) -> given + " " + added);
        Process process;
        try {
            process = builder.start();
        } catch (IOException missing) {
            throw new FetchException(maven + " cannot be started: install Maven 3.8.7 or newer, or copy the jars into "
                    + installation.drivers());
        }
        try {
            if (!process.waitFor(LIMIT.toMinutes(), TimeUnit.MINUTES)) {
                throw new FetchException("Maven has not ended within " + LIMIT.toMinutes()
                        + " minutes: see whether it reaches its repositories, and run this again");
            }
            return process.exitValue();
        } finally {
            process.destroyForcibly();
        }
    }

    /**
     * Moves the fetched jars into the installation, and returns their number. Each jar is replaced by an atomic rename,
     * because a running command may be reading it.
     */
    private int install(Path fetched) throws IOException {
        List<Path> jars;
        try (Stream<Path> files = Files.list(fetched)) {
            jars = files.filter(file -> file.toString().endsWith(".jar")).toList();
        }
        for (Path jar : jars) {
            Path partial = installation.drivers().resolve(jar.getFileName() + ".part");
            Files.copy(jar, partial, StandardCopyOption.REPLACE_EXISTING);
            Files.move(partial, installation.drivers().resolve(jar.getFileName()), StandardCopyOption.ATOMIC_MOVE);
        }
        return jars.size();
    }
}
