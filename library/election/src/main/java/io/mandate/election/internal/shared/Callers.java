package io.mandate.election.internal.shared;

import java.lang.StackWalker.StackFrame;
import java.util.regex.Pattern;

/** Finds out from the current thread's stack which code uses a database. */
public final class Callers {
    private static final Pattern LIBRARY = Pattern.compile("(java|jdk|sun|kotlinx?|reactor|io\\.mandate|io\\.micrometer"
            + "|com\\.(sun|zaxxer|p6spy|querydsl)|net\\.ttddyy"
            + "|org\\.(springframework|hibernate|eclipse|apache|mybatis|jooq|jdbi|jetbrains))\\.");

    private static final Pattern ID_GENERATOR = Pattern.compile("org\\.(hibernate\\.id\\.enhanced"
            + "|eclipse\\.persistence\\.sequencing|springframework\\.jdbc\\.support\\.incrementer)\\.");

    private Callers() {}

    /**
     * Returns the name of the innermost method on the stack that belongs to no known library. The name includes the
     * file and line if they are known, which they are not for a proxy's method.
     */
    public static String inApplication() {
        return StackWalker.getInstance()
                .walk(frames -> frames.filter(frame -> isOfApplication(frame.getClassName()))
                        .findFirst())
                .map(Callers::describe)
                .orElse("an unknown method");
    }

    /**
     * Returns whether a persistence library is reserving ids on this thread. On a database without sequences, the
     * library does so in a transaction of its own. That transaction is harmless even if it is repeated, or comes from a
     * replaced leader.
     */
    public static boolean isIdGenerator() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(
                        frame -> ID_GENERATOR.matcher(frame.getClassName()).lookingAt()));
    }

    /** Returns whether a class belongs to no known library. */
    public static boolean isOfApplication(String className) {
        return !LIBRARY.matcher(className).lookingAt() && !className.contains(".$Proxy");
    }

    private static String describe(StackFrame frame) {
        String method = frame.getClassName().replaceFirst("\\$\\$.*", "") + "." + frame.getMethodName();
        return frame.getLineNumber() > 0
                ? method + "(" + frame.getFileName() + ":" + frame.getLineNumber() + ")"
                : method;
    }
}
