package io.mandate.verify.simulation.shared;

import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The invariants that a seed has violated. One of them holds in every simulation, <b>Exception</b>: nothing is thrown
 * on a loop or another thread, nothing is reported to the handler of uncaught exceptions, and no error is logged.
 */
public final class Violations {
    /** Simulated work fails on purpose, and instances are started with a wrong count. */
    private static final List<String> EXPECTED_ERRORS =
            List.of("partition-work-failed", "scheduled-run-failed", "schedule-has-other-partitions");

    private static final int FRAMES_SHOWN = 4;

    private final Trace trace;
    private final Map<String, String> firstByInvariant = new LinkedHashMap<>();

    private final BiConsumer<String, Supplier<String>> reader;

    public Violations(Trace trace) {
        this(trace, (format, line) -> {});
    }

    /** @param reader gets the format of each warning and error, and what makes its line */
    public Violations(Trace trace, BiConsumer<String, Supplier<String>> reader) {
        this.reader = reader;
        this.trace = trace;
    }

    /** Runs a simulation on this thread. An exception ends it. */
    public void watch(Runnable simulation) {
        Thread thread = Thread.currentThread();
        Thread.UncaughtExceptionHandler before = thread.getUncaughtExceptionHandler();
        thread.setUncaughtExceptionHandler((failed, thrown) -> add("Exception: " + describe(thrown)));
        try {
            LibraryLog.redirected(this::logged, simulation);
        } catch (RuntimeException | AssertionError thrown) {
            add("Exception: " + describe(thrown));
        } finally {
            thread.setUncaughtExceptionHandler(before);
        }
    }

    private void logged(boolean error, String format, Supplier<String> line) {
        reader.accept(format, line);
        if (error && EXPECTED_ERRORS.stream().noneMatch(format::startsWith)) {
            add("Exception: " + line.get());
        } else if (trace.isOn()) {
            trace.event("log", "%s", line.get());
        }
    }

    static String describe(Throwable thrown) {
        Throwable cause = thrown.getCause();
        return Arrays.stream(thrown.getStackTrace())
                .filter(frame -> frame.getClassName().startsWith("io.mandate."))
                .limit(FRAMES_SHOWN)
                .map(frame -> frame.getFileName() + ":" + frame.getLineNumber())
                .collect(Collectors.joining(", ", thrown + " at ", cause == null ? "" : "; from " + describe(cause)));
    }

    /**
     * Records a violation.
     *
     * @param what begins with the name of the invariant and a colon
     */
    public void add(String what) {
        trace.event("all", "VIOLATED %s", what);
        firstByInvariant.putIfAbsent(
                what.substring(0, what.indexOf(':')), "at " + trace.nanos() / World.MILLI + " ms: " + what);
    }

    public boolean any() {
        return !firstByInvariant.isEmpty();
    }

    /** The first violation of each invariant, by its name, in the order of time. */
    public Map<String, String> all() {
        return Collections.unmodifiableMap(firstByInvariant);
    }
}
