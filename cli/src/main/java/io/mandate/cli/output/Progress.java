package io.mandate.cli.output;

import java.io.PrintWriter;

/**
 * Shows the progress of a long command in one line on standard error, which is redrawn and finally removed. Shows
 * nothing unless standard error is a terminal. Confined to one thread.
 */
public final class Progress implements AutoCloseable {
    private static final long REDRAW_NANOS = 100_000_000;
    private static final int BAR_COLUMNS = 20;

    /** Turns line wrapping off, so that the terminal cuts a long line. A wrapped line could not be redrawn. */
    private static final String WRAP_OFF = "\u001b[?7l";

    private static final String WRAP_ON = "\u001b[?7h";

    private final PrintWriter err;
    private final boolean visible = Terminal.ERROR.isPresent();

    /** The step that is on the screen; empty for none. */
    private String shown = "";

    private long drawnNanos;

    public Progress(PrintWriter err) {
        this.err = err;
    }

    /** Shows a step whose size is unknown. */
    public void waiting(String step) {
        draw(step, "...");
    }

    /** Shows a step that is measured in bytes. */
    public void bytes(String step, long done, long total) {
        if (visible && (!step.equals(shown) || done >= total || System.nanoTime() - drawnNanos >= REDRAW_NANOS)) {
            draw(step, bar(done, total) + Table.bytes(done) + " of " + Table.bytes(total));
        }
    }

    /** Shows a step that counts things. */
    public void count(String step, long done, long total, String things) {
        draw(step, bar(done, total) + done + " of " + total + " " + things);
    }

    private static String bar(long done, long total) {
        int percent = done >= total ? 100 : (int) (100 * done / total);
        int filled = percent * BAR_COLUMNS / 100;
        return "[" + "#".repeat(filled) + ".".repeat(BAR_COLUMNS - filled) + "] " + percent + "%  ";
    }

    private void draw(String step, String state) {
        if (visible) {
            err.print(Terminal.CLEAR_LINE + WRAP_OFF + step + " " + state + WRAP_ON);
            err.flush();
            shown = step;
            drawnNanos = System.nanoTime();
        }
    }

    /** Removes the line, so that something else can be printed. */
    public void clear() {
        if (!shown.isEmpty()) {
            err.print(Terminal.CLEAR_LINE);
            err.flush();
            shown = "";
        }
    }

    @Override
    public void close() {
        clear();
    }
}
