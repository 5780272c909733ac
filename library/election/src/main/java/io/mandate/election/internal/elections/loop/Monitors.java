package io.mandate.election.internal.elections.loop;

import io.mandate.election.ElectionMonitor;
import io.mandate.election.internal.threads.SerialExecutor;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The {@link ElectionMonitor}s that are registered with a runtime. Each gets its events in order on a worker thread,
 * through its own bounded queue, so a slow monitor delays no election. Thread-safe.
 */
public final class Monitors {
    /**
     * The limit of queued events for each monitor. It is large, because the terms of all partitions of a member can end
     * and begin at once.
     */
    private static final int WAITING_MAX = 100_000;

    private final Executor workers;
    private final Map<ElectionMonitor, Executor> monitors = new ConcurrentHashMap<>();

    public Monitors(Executor workers) {
        this.workers = workers;
    }

    public void add(ElectionMonitor monitor) {
        monitors.putIfAbsent(monitor, new SerialExecutor(workers, WAITING_MAX));
    }

    public void remove(ElectionMonitor monitor) {
        monitors.remove(monitor);
    }

    public boolean isEmpty() {
        return monitors.isEmpty();
    }

    public void report(Consumer<ElectionMonitor> call) {
        monitors.forEach((monitor, inOrder) -> inOrder.execute(() -> call.accept(monitor)));
    }
}
