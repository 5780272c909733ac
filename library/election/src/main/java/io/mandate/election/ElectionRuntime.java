package io.mandate.election;

import io.mandate.election.internal.elections.loop.RuntimeDriver;
import io.mandate.election.internal.elections.runtime.RuntimeAccess;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * The owner of the resources that elections, locks, schedules and members of workloads share: leases, threads, and the
 * shutdown hook that leaves all elections when the JVM ends.
 *
 * <p>Most applications need only the default runtime, {@link #ofProcess()}. Create your own runtime if the JVM outlives
 * your code, as in an application server or between tests. Closing a runtime closes everything that uses it and ends
 * its threads, so that the class loader of an undeployed application can be unloaded.
 *
 * <pre>{@code
 * ElectionRuntime runtime = ElectionRuntime.create();
 * Election election = Election.on(store).runtime(runtime).name("billing").join();
 * ...
 * runtime.close();
 * }</pre>
 *
 * <p>Elections of one runtime share a lease if they have the same store, TTL, drift bound and grace for early
 * take-over. This class is thread-safe.
 *
 * @apiNote For applications.
 */
public final class ElectionRuntime implements AutoCloseable {
    static {
        RuntimeAccess.install(ElectionRuntime::new, runtime -> runtime.driver);
    }

    private static final class OfProcess {
        static final ElectionRuntime RUNTIME = create();
    }

    private final RuntimeDriver driver;

    private ElectionRuntime(RuntimeDriver driver) {
        this.driver = driver;
    }

    /**
     * Returns the default runtime, which builders use unless they are given another one. All code that shares the
     * classes of this library also shares this runtime. If an application server provides the library, create and close
     * your own runtime instead of closing the default one.
     */
    public static ElectionRuntime ofProcess() {
        return OfProcess.RUNTIME;
    }

    /** Creates a runtime, which the caller must close. The runtime starts no thread before its first use. */
    public static ElectionRuntime create() {
        return new ElectionRuntime(new RuntimeDriver());
    }

    /**
     * Registers a monitor for all future events of this runtime. Has no effect if the monitor is already registered.
     */
    public void addMonitor(ElectionMonitor monitor) {
        driver.monitors().add(Objects.requireNonNull(monitor, "monitor"));
    }

    /** Removes a monitor. Events that are already queued for the monitor are still delivered. */
    public void removeMonitor(ElectionMonitor monitor) {
        driver.monitors().remove(Objects.requireNonNull(monitor, "monitor"));
    }

    /**
     * Starts to {@linkplain #close close} this runtime, without blocking.
     *
     * @return a future that completes when everything is closed; the last threads may still be ending at that time
     */
    public CompletableFuture<Void> closeAsync() {
        return driver.closeAsync();
    }

    /**
     * Closes all elections, locks, schedules, and members and readers of workloads that use this runtime, and waits for
     * running work as their own {@code close} methods do. A held lock is released after the drain timeout at the
     * latest. This method then ends all threads and removes the shutdown hook.
     *
     * <p>Any later attempt to use the runtime throws an {@link IllegalStateException}. Further calls of this method
     * have no effect.
     *
     * @throws IllegalStateException if called by work that this method would wait for; nothing is closed in that case
     */
    @Override
    public void close() {
        driver.close();
    }
}
