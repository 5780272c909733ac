package io.mandate.election.internal.loop;

import io.mandate.election.ElectionMonitor;
import io.mandate.election.internal.work.SerialExecutor;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The monitors of a runtime. Thread-safe. */
public final class Monitors {
    /** All terms of a member can end at once, and begin again. */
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

    public void report(Consumer<ElectionMonitor> call) {
        monitors.forEach((monitor, inOrder) -> inOrder.execute(() -> call.accept(monitor)));
    }
}
