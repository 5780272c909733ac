package io.mandate.cli.supervise;

import java.util.Optional;

/**
 * The status of a process on Linux, from {@code /proc/PID/stat} (proc_pid_stat(5)).
 *
 * @param ended whether it has ended and its parent has yet to wait for it
 * @param parent the parent's id
 * @param session the id of the process that started its session
 * @param hasTerminal whether the session has a controlling terminal
 * @param startTicks when it started, counted from the start of the machine
 */
record ProcessStatus(boolean ended, long parent, long session, boolean hasTerminal, long startTicks) {
    /** The number of the first field after the id and the name. proc(5) numbers the fields from one. */
    private static final int FIRST_FIELD = 3;

    private static final int START_FIELD = 22;

    /** Parses the content of a stat file; empty if the text has too few fields. */
    static Optional<ProcessStatus> parse(String text) {
        // The name, before the last bracket, may contain spaces and brackets.
        String[] fields = text.substring(text.lastIndexOf(')') + 1).strip().split(" ", -1);
        if (fields.length <= START_FIELD - FIRST_FIELD) {
            return Optional.empty();
        }
        String state = field(fields, 3);
        // A zombie state is not enough: a process also shows it if its first thread has ended while others run.
        boolean hasOtherThreads = Long.parseLong(field(fields, 20)) > 1;
        return Optional.of(new ProcessStatus(
                (state.equals("Z") || state.equals("X")) && !hasOtherThreads,
                Long.parseLong(field(fields, 4)),
                Long.parseLong(field(fields, 6)),
                !field(fields, 7).equals("0"),
                Long.parseLong(field(fields, START_FIELD))));
    }

    private static String field(String[] fields, int number) {
        return fields[number - FIRST_FIELD];
    }
}
