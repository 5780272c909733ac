package io.mandate.verify.simulation.store;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;

/** The thread of a process for snapshots and old entries, in virtual time. */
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
        long nanos = environment.random.nextLong(environment.conditions().backgroundNanosMax());
        machine.later(process, nanos, () -> {
            waiting.element().run();
            waiting.remove();
            if (!waiting.isEmpty()) {
                runNext();
            }
        });
    }
}
