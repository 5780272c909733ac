package io.mandate.cli.dryrun;

import io.mandate.cli.exit.ExitCode;
import java.io.PrintWriter;
import java.util.LinkedHashSet;
import java.util.Set;

/** What a dry run has found. Not thread-safe. */
public final class Report {
    private final Set<String> misfits = new LinkedHashSet<>();
    private final Set<String> notes = new LinkedHashSet<>();

    /** Adds something that would keep the node from starting or from serving. */
    public void misfit(String text) {
        misfits.add(text);
    }

    /** Adds something that the operator should know, and may have intended. */
    public void note(String text) {
        notes.add(text);
    }

    /** Prints a line for each finding and the verdict, and returns the exit code. */
    public int print(PrintWriter out) {
        notes.forEach(text -> out.println("note: " + text));
        misfits.forEach(text -> out.println("misfit: " + text.replaceAll("\\s*\\R\\s*", "; ")));
        out.println(misfits.isEmpty() ? "fits" : "does not fit");
        out.flush();
        return misfits.isEmpty() ? ExitCode.OK : ExitCode.NO;
    }
}
