package io.mandate.verify.programs;

import static org.assertj.core.api.Assertions.assertThat;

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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A program with its argument, and what each build must print. README.md has the format of the file.
 *
 * @param name the path of the file in "expected": the class, and after a dash the argument if there is one
 * @param lines those of the file, without comments
 */
record Program(String name, List<String> lines) {
    /** The oldest first. */
    static final List<String> RELEASES = List.of("1230f2af", "771cf597", "076d16a0", "2f435b65", "e6153a92");

    static final String TODAY = "today";

    /** Today's build with the setting that gives the behaviour of the releases in the file. */
    static final String TODAY_AS_EARLIER = "as_earlier";

    private static final Pattern DIFFERENCE =
            Pattern.compile("difference \".+\": today as (\\w+)(?:, or by the setting as (\\w+))?");
    private static final Pattern OF_RELEASE = Pattern.compile(" +(\\w+): (.+)");
    private static final String SETTING = "with ";

    /** A program takes seconds. This limit only ends one that hangs. */
    private static final long MINUTES_MAX = 3;

    /** After so long, a program about jobs reports that they hang. Only a broken build of today waits for its limit. */
    private static final int PATIENCE_SECONDS_OF_RELEASES = 40;

    private static final int PATIENCE_SECONDS_OF_TODAY = 100;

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

    /** Returns {@link #TODAY}, and {@link #TODAY_AS_EARLIER} if the setting has an effect. */
    List<String> buildsOfToday() {
        return expectedOf(TODAY).equals(expectedOf(TODAY_AS_EARLIER))
                ? List.of(TODAY)
                : List.of(TODAY, TODAY_AS_EARLIER);
    }

    /** Today's jars, and those of the libraries that the program uses. */
    List<String> jars() throws IOException {
        return Stream.of(Files.readString(Path.of("target/class-path")).strip().split(File.pathSeparator, -1))
                .filter(jar ->
                        setting("JPA").isPresent() || !jar.matches(".*(hibernate-|spring-orm-|persistence-api-).*"))
                .toList();
    }

    /** Whether the program runs on MySQL instead of PostgreSQL. */
    boolean needsMySql() {
        return setting("MySQL").isPresent();
    }

    private boolean waitsLong() {
        return setting("a long wait").isPresent();
    }

    String className() {
        return Programs.class.getPackageName() + "." + name.replaceFirst("-.*", "");
    }

    /** The oldest release that has the program's API. */
    String since() {
        return setting("the API of ").orElse(RELEASES.get(0));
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

    /** Returns the lines that a release, or {@link #TODAY}, must print. */
    List<String> expectedOf(String build) {
        List<String> expected = new ArrayList<>();
        String followed = build;
        for (String line : lines) {
            Matcher difference = DIFFERENCE.matcher(line);
            Matcher ofRelease = OF_RELEASE.matcher(line);
            if (difference.matches()) {
                assertThat(difference.group(1)).as(line).matches(it -> it.equals(TODAY) || RELEASES.contains(it));
                boolean bySetting = build.equals(TODAY_AS_EARLIER) && difference.group(2) != null;
                followed = RELEASES.contains(build) ? build : difference.group(bySetting ? 2 : 1);
            } else if (ofRelease.matches()) {
                if (ofRelease.group(1).equals(followed)) {
                    expected.add(ofRelease.group(2));
                }
            } else if (!line.startsWith(SETTING)) {
                expected.add(line);
            }
        }
        return expected;
    }

    private String earlierReleases() {
        return lines.stream()
                .map(DIFFERENCE::matcher)
                .filter(difference -> difference.matches() && difference.group(2) != null)
                .map(difference -> difference.group(2))
                .collect(Collectors.joining(","));
    }

    /** Runs the program as a process, and returns its output, followed by a line with its exit status. */
    List<String> run(String build, List<String> classPath, String url, Path log)
            throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        int patienceSeconds = RELEASES.contains(build) ? PATIENCE_SECONDS_OF_RELEASES : PATIENCE_SECONDS_OF_TODAY;
        Process process = new ProcessBuilder(
                        java,
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Dmandate.behave-like=" + (build.equals(TODAY_AS_EARLIER) ? earlierReleases() : ""),
                        "-Dpatience-seconds=" + patienceSeconds,
                        "-cp",
                        String.join(File.pathSeparator, classPath),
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
