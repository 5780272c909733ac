package io.mandate.cli.environment;

/** Undoes what the launcher has changed in the environment, for a process that is started for the caller. */
public final class CallerEnvironment {
    private CallerEnvironment() {}

    public static void restore(ProcessBuilder process) {
        DroppedVariables.restore(process.environment());
        CallerLocale.restore(process.environment());
        CallerJvmOptions.restore(process.environment());
    }
}
