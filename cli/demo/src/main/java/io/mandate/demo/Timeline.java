package io.mandate.demo;

import java.io.PrintWriter;

/** Prints the events of the demo with their times, and records whether every step held. Thread-safe. */
final class Timeline {
    private static final String CLEAR_LINE = "\r\u001b[K";

    private final PrintWriter out;
    private final long startNanos = System.nanoTime();
    private final boolean terminal;
    private boolean allHeld = true;

    Timeline(PrintWriter out, boolean terminal) {
        this.out = out;
        this.terminal = terminal;
        out.printf("%9s  %s%n", "ms", "event");
    }

    synchronized void note(String format, Object... arguments) {
        if (terminal) {
            out.print(CLEAR_LINE);
        }
        out.printf("%9.1f  %s%n", (System.nanoTime() - startNanos) / 1e6, String.format(format, arguments));
        out.flush();
    }

    /** A process that was stopped in the middle of a write continues. */
    void noteContinued(String name) {
        note("kill -CONT %s: it continues where it was stopped, and writes", name);
    }

    /** Shows the present state: on a terminal, until the next line replaces it; elsewhere not at all. */
    synchronized void live(String now) {
        if (terminal) {
            out.printf("%s%9s  %s", CLEAR_LINE, "", now);
            out.flush();
        }
    }

    /** Prints a claim and whether it holds. */
    synchronized void check(boolean held, String format, Object... arguments) {
        allHeld &= held;
        note("%s %s", held ? "[held]" : "[BROKEN]", String.format(format, arguments));
    }

    synchronized boolean allHeld() {
        return allHeld;
    }
}
