package io.mandate.election.internal.elections.runtime;

import io.mandate.election.ElectionRuntime;
import io.mandate.election.internal.FacadeAccess;
import io.mandate.election.internal.elections.loop.RuntimeDriver;
import java.util.function.Function;

/**
 * Converts between a public {@link ElectionRuntime} and its internal {@link RuntimeDriver}, so that the runtime needs
 * no public accessor. The test kit uses it to create runtimes in virtual time, and partitioned workloads to reach a
 * runtime's loops and threads. Thread-safe.
 */
public final class RuntimeAccess {
    private static final FacadeAccess<ElectionRuntime, RuntimeDriver> RUNTIMES =
            new FacadeAccess<>(ElectionRuntime.class);

    private RuntimeAccess() {}

    /** Registers the two conversions. Called once, by the initialiser of {@link ElectionRuntime}. */
    public static void install(
            Function<RuntimeDriver, ElectionRuntime> create, Function<ElectionRuntime, RuntimeDriver> driver) {
        RUNTIMES.install(create, driver);
    }

    public static ElectionRuntime of(RuntimeDriver driver) {
        return RUNTIMES.create(driver);
    }

    public static RuntimeDriver driverOf(ElectionRuntime runtime) {
        return RUNTIMES.behind(runtime);
    }
}
