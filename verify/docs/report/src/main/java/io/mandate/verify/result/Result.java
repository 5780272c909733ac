package io.mandate.verify.result;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/**
 * What one slice of a long run has found: lines of a name and a value, in which a name may repeat. A <em>finding</em>
 * is a broken promise, and a <em>gap</em> says why the slice proves less than it should. Thread-safe.
 */
public final class Result {
    public static final String FILE = "result.txt";

    /** Marks a slice that {@code ./dev carry-over} has copied from the results of an earlier state. */
    public static final String CARRIED_OVER = "carried-over";

    /** Exit codes. */
    public static final int FAILED = 1;

    public static final int CANNOT_RUN = 2;
    public static final int VOID = 3;

    /** What a slice says about the product. */
    public enum Verdict {
        PASSED,
        VOID,
        FAILED
    }

    /** Runs a slice. It may leave more files in the directory. */
    public interface Slice {
        void run(Result result, Path directory) throws IOException;
    }

    private final List<String> lines = new CopyOnWriteArrayList<>();

    /** Runs a slice unless its directory has a result. That file is whole or absent, so a run can be interrupted. */
    public static Result once(Path directory, Slice slice) throws IOException {
        if (!Files.exists(directory.resolve(FILE))) {
            Result result = new Result().add("state", state()).add("machine", machine());
            slice.run(result, Files.createDirectories(directory));
            requireNoShutdown();
            Path unfinished = Files.write(directory.resolve("unfinished"), result.lines);
            Files.move(unfinished, directory.resolve(FILE), StandardCopyOption.ATOMIC_MOVE);
        }
        return read(directory);
    }

    /** The signal that stops a run also ends its servers, and what a slice sees then is no finding. */
    private static void requireNoShutdown() throws InterruptedIOException {
        try {
            Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
        } catch (IllegalStateException shuttingDown) {
            throw new InterruptedIOException("the run was stopped");
        }
    }

    /** Returns the hash of the product's code that is tested, as {@code ./dev state} prints it. */
    public static String state() {
        return System.getProperty("verify.state", "unknown");
    }

    /** Returns the results in the subdirectories of a directory, by their names. An unfinished slice has none. */
    public static SortedMap<String, Result> readAll(Path parent) throws IOException {
        SortedMap<String, Result> slices =
                new TreeMap<>(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()));
        if (Files.isDirectory(parent)) {
            try (Stream<Path> directories = Files.list(parent)) {
                for (Path directory : directories.toList()) {
                    if (Files.exists(directory.resolve(FILE))) {
                        slices.put(directory.getFileName().toString(), read(directory));
                    }
                }
            }
        }
        return slices;
    }

    /** Refuses a result of another {@link #state}, unless it was {@linkplain #CARRIED_OVER carried over}. */
    public static Result read(Path directory) throws IOException {
        Result result = new Result();
        result.lines.addAll(Files.readAllLines(directory.resolve(FILE)));
        if (result.all("state").size() != 1) {
            throw new IOException(
                    directory.resolve(FILE) + " is not as a run wrote it: delete it, and its slice runs again");
        }
        if (!result.text("state").equals(state()) && !Files.exists(directory.resolve(CARRIED_OVER))) {
            throw new IOException(directory + " is a result of state " + result.text("state") + ", and the product's"
                    + " code is in state " + state() + ": delete that directory, and its slice runs again");
        }
        return result;
    }

    private static String machine() {
        long bytes = ManagementFactory.getPlatformMXBean(com.sun.management.OperatingSystemMXBean.class)
                .getTotalMemorySize();
        return Runtime.getRuntime().availableProcessors() + " cores (" + System.getProperty("os.arch") + "), "
                + Math.round(bytes / (double) (1 << 30)) + " GiB, " + System.getProperty("os.name") + ", JDK "
                + Runtime.version().feature();
    }

    /** Keeps the first line of the value. */
    public Result add(String name, Object value) {
        lines.add(name + " " + value.toString().lines().findFirst().orElse(""));
        return this;
    }

    /** A finding begins with its kind in capitals. */
    public void found(String finding) {
        add("finding", finding);
    }

    public void gap(String why) {
        add("gap", why);
    }

    /** Says why less than everything was demanded of the slice. That changes no verdict. */
    public void excuse(String why) {
        add("excuse", why);
    }

    public List<String> all(String name) {
        return lines.stream()
                .filter(line -> line.startsWith(name + " "))
                .map(line -> line.substring(name.length() + 1))
                .toList();
    }

    public String text(String name) {
        return String.join(", ", all(name));
    }

    public long sum(String name) {
        return all(name).stream().mapToLong(Long::parseLong).sum();
    }

    public List<String> findings() {
        return all("finding");
    }

    public Verdict verdict() {
        if (!findings().isEmpty()) {
            return Verdict.FAILED;
        }
        return all("gap").isEmpty() ? Verdict.PASSED : Verdict.VOID;
    }

    /** Prints the verdict, with the findings and the gaps below it. */
    public void print(String name, String description, PrintStream out) {
        out.println(name + " " + verdict() + ": " + description);
        Stream.concat(findings().stream(), all("gap").stream()).forEach(line -> out.println("  " + line));
    }

    public static long count(List<Result> results, Verdict verdict) {
        return results.stream().filter(result -> result.verdict() == verdict).count();
    }

    /** Prints how many have passed, and returns the exit code. */
    public static int conclude(List<Result> results, PrintStream out) {
        long failed = count(results, Verdict.FAILED);
        long empty = count(results, Verdict.VOID);
        out.println(count(results, Verdict.PASSED) + " passed, " + empty + " void, " + failed + " failed");
        if (failed > 0) {
            return FAILED;
        }
        return empty > 0 ? VOID : 0;
    }
}
