package io.mandate.verify.programs;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A program with its argument, and what it must print. README.md has the format of the file.
 *
 * @param name the path of the file in "expected": the class, and after a dash the argument if there is one
 * @param lines those of the file, without comments
 */
record Program(String name, List<String> lines) {
    private static final String SETTING = "with ";
    private static final Pattern JARS_OF_JPA =
            Pattern.compile("hibernate-|spring-boot-jpa-|spring-orm-|persistence-api-");

    /** A program takes seconds. This limit only ends one that hangs. */
    private static final long MINUTES_MAX = 3;

    private static final Path EXPECTED = Path.of("expected");

    /** Returns all programs, or those whose names contain a match of the system property "programs". */
    static List<Program> all() throws IOException {
        Pattern chosen = Pattern.compile(System.getProperty("programs", ""));
        List<Program> programs = new ArrayList<>();
        try (Stream<Path> files = Files.walk(EXPECTED)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                List<String> lines = new ArrayList<>(Files.readAllLines(file));
                lines.removeIf(line -> line.isBlank() || line.startsWith("#"));
                String path = EXPECTED.relativize(file).toString();
                programs.add(new Program(path.replace(".txt", "").replace(File.separatorChar, '.'), lines));
            }
        }
        programs.removeIf(program -> !chosen.matcher(program.name).find());
        return programs;
    }

    static List<Program> onPostgres() throws IOException {
        return all().stream()
                .filter(program -> !program.needsMySql() && !program.waitsLong())
                .toList();
    }

    static List<Program> withLongWaits() throws IOException {
        return all().stream().filter(Program::waitsLong).toList();
    }

    static List<Program> onMySql() throws IOException {
        return all().stream().filter(Program::needsMySql).toList();
    }

    /** A program without JPA lacks its jars, so that Spring Boot does not start Hibernate. */
    private String classPath() throws IOException {
        Stream<String> jars = Stream.of(
                        Files.readString(Path.of("target/class-path")).strip().split(File.pathSeparator, -1))
                .filter(jar -> setting("JPA").isPresent()
                        || !JARS_OF_JPA.matcher(new File(jar).getName()).find());
        return Stream.concat(Stream.of("target/classes"), jars).collect(Collectors.joining(File.pathSeparator));
    }

    /** Whether the program runs on MySQL instead of PostgreSQL. */
    boolean needsMySql() {
        return setting("MySQL").isPresent();
    }

    private boolean waitsLong() {
        return setting("a long wait").isPresent();
    }

    private String className() {
        return Programs.class.getPackageName() + "." + name.replaceFirst("-.*", "");
    }

    /** How many connections the database allows the program; -1 for any number. */
    int connectionLimit() {
        return setting("a connection limit of ").map(Integer::parseInt).orElse(-1);
    }

    private Optional<String> setting(String words) {
        String prefix = SETTING + words;
        return lines.stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .findFirst();
    }

    /** Returns the lines that the program must print. */
    List<String> expected() {
        return lines.stream().filter(line -> !line.startsWith(SETTING)).toList();
    }

    /** Runs the program as a process, and returns its output, followed by a line with its exit status. */
    List<String> run(String url, Path log) throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process process = new ProcessBuilder(
                        java,
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        classPath(),
                        className(),
                        url,
                        name.replaceFirst("[^-]*-?", ""))
                .redirectError(log.toFile())
                .start();
        // Signals go through the handle, because Process.destroy() also closes the output.
        ProcessHandle handle = process.toHandle();
        CompletableFuture.delayedExecutor(MINUTES_MAX, TimeUnit.MINUTES).execute(() -> kill(handle));
        List<String> printed = new ArrayList<>();
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                printed.add(line);
                if (line.equals(Programs.STAYS_ALIVE)) {
                    handle.destroy();
                }
            }
            printed.add("exit status " + process.waitFor());
        } finally {
            kill(handle);
        }
        return printed;
    }

    /** Kills the program's children too, because a frozen one would stay for ever. */
    private static void kill(ProcessHandle program) {
        if (program.isAlive()) {
            program.descendants().forEach(ProcessHandle::destroyForcibly);
            program.destroyForcibly();
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
