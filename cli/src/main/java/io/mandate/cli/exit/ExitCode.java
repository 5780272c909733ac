package io.mandate.cli.exit;

/** The exit codes of {@code mandate}, the same for every command. */
public final class ExitCode {
    public static final int OK = 0;

    /**
     * The store answered no: a comparison did not hold, or a key or lease does not exist. Also used if a dry run has
     * found something that would keep the node from working.
     */
    public static final int NO = 1;

    /** The command line or a setting is wrong. */
    public static final int USAGE = 2;

    /** The store could not be reached, refused the request, or failed. */
    public static final int FAILED = 3;

    /** {@code mandate run --once} or {@code mandate lock} lost its term, and stopped its command if it had one. */
    public static final int LOST = 4;

    /** The cluster has removed the node, which must not be started again on the same data. */
    public static final int REMOVED = 5;

    /** A guard has refused the write of a stale term. Nothing was written. */
    public static final int STALE = 6;

    private ExitCode() {}
}
