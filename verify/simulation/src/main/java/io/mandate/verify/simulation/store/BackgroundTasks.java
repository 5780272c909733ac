package io.mandate.verify.simulation.store;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;

/** A thread of a process that uses the disk, in virtual time. It waits while the disk is slow or hangs. */
final class BackgroundTasks implements Executor {
    private final Environment environment;
    private final Machine machine;
    private final NodeProcess process;
    private final Deque<Runnable> waiting = new ArrayDeque<>();

    BackgroundTasks(Environment environment, Machine machine, NodeProcess process) {
        this.environment = environment;
        this.machine = machine;
        this.process = process;
    }

    @Override
    public void execute(Runnable task) {
        waiting.add(task);
        if (waiting.size() == 1) {
            runNext();
        }
    }

    private void runNext() {
        long slowNanos = machine.health().slowNanos();
        long nanos = environment.random.nextLong(environment.conditions().backgroundNanosMax());
        machine.later(process, nanos + slowNanos, () -> run(slowNanos));
    }

    private void run(long fsyncNanos) {
        long hangNanos = machine.health().hangNanos();
        if (hangNanos > 0) {
            machine.later(process, hangNanos, () -> run(fsyncNanos + hangNanos));
            return;
        }
        process.loop().runBeside(fsyncNanos, waiting.element());
        waiting.remove();
        if (!waiting.isEmpty()) {
            runNext();
        }
    }
}
