package io.mandate.testkit.job;

import java.util.regex.Pattern;

/**
 * One SQL statement or commit of a job's run, before which a {@link JobCheck} can pause or crash the leader.
 *
 * @param caller the place in the application's code that issued it
 * @param isDeclared whether the job has declared it as unguarded
 */
record Step(String sql, String caller, boolean isDeclared) {
    private static final int SHOWN_CHARS_MAX = 120;
    private static final Pattern QUERY =
            Pattern.compile("(?is)(\\s|/\\*.*?\\*/)*+(SELECT|SHOW|SET|SAVEPOINT|RELEASE|KILL)\\b");
    private static final Pattern OF_GUARD = Pattern.compile("(?i)mandate_");
    private static final Pattern FENCE = Pattern.compile("(?i)mandate_fence");
    private static final Pattern RECORD = Pattern.compile("(?i)INSERT INTO \\S*mandate_operation");

    /**
     * Whether this looks like a write of the application. A query that calls a function which writes is not recognised
     * as a write.
     */
    boolean writes() {
        return !QUERY.matcher(sql).lookingAt() && !OF_GUARD.matcher(sql).find();
    }

    /**
     * Whether this statement is a guard's check of its fence, after which the transaction cannot commit later than a
     * successor's transaction.
     */
    boolean passesFence() {
        return FENCE.matcher(sql).find();
    }

    /** Whether a guard records here that the transaction's work must not be repeated. */
    boolean recordsOperation() {
        return RECORD.matcher(sql).find();
    }

    @Override
    public String toString() {
        String line = sql.strip().replaceAll("\\s+", " ");
        return "\"" + (line.length() > SHOWN_CHARS_MAX ? line.substring(0, SHOWN_CHARS_MAX) + "…" : line) + "\" in "
                + caller;
    }
}
