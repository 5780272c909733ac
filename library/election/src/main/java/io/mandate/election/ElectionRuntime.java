package io.mandate.election;

import io.mandate.election.internal.loop.RuntimeDriver;
import io.mandate.election.internal.runtime.RuntimeAccess;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Owns what elections, locks, schedules and members of workloads share: leases, threads, and the hook that leaves all
 * elections when the JVM shuts down.
 *
 * <p>By default they all use {@link #ofProcess()}, and you need not know this class. Use it if the JVM lives longer
 * than your code, as in an application server or between tests. Closing a runtime closes everything that uses it and
 * ends its threads, so the class loader of an undeployed application can be unloaded.
 *
 * <pre>{@code
 * ElectionRuntime runtime = ElectionRuntime.create();
 * Election election = Election.on(store).runtime(runtime).name("billing").join();
 * ...
 * runtime.close();
 * }</pre>
 *
 * <p>Elections of one runtime share a lease if they have the same store and TTL. Thread-safe.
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
     * The runtime that is used unless another one is chosen. It is the same for all code that shares the classes of
     * this library: in an application server that provides them, close a runtime of your own instead of this one.
     */
    public static ElectionRuntime ofProcess() {
        return OfProcess.RUNTIME;
    }

    /** Creates a runtime. It has no thread before something begins with it. */
    public static ElectionRuntime create() {
        return new ElectionRuntime(new RuntimeDriver());
    }

    /** Reports to a monitor from now on. Has no effect if it was added before. */
    public void addMonitor(ElectionMonitor monitor) {
        driver.monitors().add(Objects.requireNonNull(monitor, "monitor"));
    }

    /** Reports no more to a monitor; calls that wait are still made. */
    public void removeMonitor(ElectionMonitor monitor) {
        driver.monitors().remove(Objects.requireNonNull(monitor, "monitor"));
    }

    /**
     * As {@link #close}, without waiting.
     *
     * @return completes when everything is closed; the last threads are ending then
     */
    public CompletableFuture<Void> closeAsync() {
        return driver.closeAsync();
    }

    /**
     * Closes all elections, locks, schedules, and members and readers of workloads that use this runtime, as their own
     * {@code close} does, and waits for running work as that does. A lock that is held is released after the drain
     * timeout at the latest. Then ends all threads and removes the shutdown hook. Nothing can begin with a closed
     * runtime: that fails with an {@link IllegalStateException}. Harmless when repeated.
     *
     * @throws IllegalStateException if work that it would wait for calls it; nothing is closed then
     */
    @Override
    public void close() {
        driver.close();
    }
}
