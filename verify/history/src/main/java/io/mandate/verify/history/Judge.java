package io.mandate.verify.history;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** {@code ./dev judge}: both checkers on a file. */
public final class Judge {
    private static final int REFUSED = 1;
    private static final int BAD_INPUT = 2;
    private static final int UNDECIDED = 3;

    private Judge() {}

    public static void main(String[] arguments) {
        System.exit(run(List.of(arguments), System.out, System.err));
    }

    /** Returns the exit code. */
    static int run(List<String> arguments, PrintStream out, PrintStream err) {
        boolean exports = arguments.size() == 3 && arguments.get(1).equals("--export");
        if (arguments.size() != 1 && !exports) {
            err.println("dev: name one history, as in: ./dev judge FILE [--export DIRECTORY]");
            return BAD_INPUT;
        }
        Path file = Path.of(arguments.getFirst());
        if (!Files.isRegularFile(file)) {
            err.println("dev: " + file + " is no file: name a history, such as one that ./dev nemesis has written");
            return BAD_INPUT;
        }
        try {
            History history = HistoryFile.read(file);
            if (exports) {
                int keys = JepsenExport.write(history, Path.of(arguments.get(2)));
                out.println("Exported the operations on " + keys + " keys to " + arguments.get(2) + ".");
            }
            return judge(history, out);
        } catch (IOException failure) {
            err.println("dev: " + failure.getMessage());
            return BAD_INPUT;
        }
    }

    private static int judge(History history, PrintStream out) {
        out.println(
                history.operations().size() + " operations, " + history.log().size() + " events");
        List<Violation> violations = history.violations();
        out.println("Mandate's checker: " + (violations.isEmpty() ? "" : "NOT ") + "strictly serializable");
        violations.forEach(violation -> out.println("  " + violation));

        LincheckJudge.Verdict verdict = LincheckJudge.judge(history.operations());
        String word = verdict.undecided() == 0 ? "linearizable" : verdict.undecided() + " windows are UNDECIDED";
        out.println("Lincheck, in " + verdict.windows() + " windows: "
                + (verdict.refused().isEmpty() ? word : "NOT linearizable"));
        verdict.refused().forEach(window -> out.println("  " + window));
        if (!violations.isEmpty() || !verdict.refused().isEmpty()) {
            return REFUSED;
        }
        return verdict.undecided() == 0 ? 0 : UNDECIDED;
    }
}
