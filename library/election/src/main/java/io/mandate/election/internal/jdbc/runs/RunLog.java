package io.mandate.election.internal.jdbc.runs;

/** Names the loggers of this package after the public package, by which applications configure their levels. */
final class RunLog {
    private RunLog() {}

    static String of(String part) {
        return "io.mandate.election.job." + part;
    }
}
