package io.mandate.verify.simulation.store;

import io.mandate.server.raft.NodeLoop;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/**
 * The loop of a process in virtual time. It is blocked while it forces the disk: what it sends after that leaves later,
 * and it runs again only then.
 */
final class VirtualLoop implements NodeLoop {
    private final Environment environment;
    private final Machine machine;
    private final NodeProcess process;
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final Deque<Runnable> tasksAfterReading = new ArrayDeque<>();
    private boolean scheduled;
    private boolean running;
    private long blockedNanos;
    private long freeNanos;

    VirtualLoop(Environment environment, Machine machine, NodeProcess process) {
        this.environment = environment;
        this.machine = machine;
        this.process = process;
    }

    /** The disk is being forced, by this loop or by another thread. */
    void force() {
        if (running) {
            blockedNanos += environment.random.nextLong(environment.conditions().forceNanosMax());
        }
    }

    /** How long the present run was blocked so far. */
    long blockedNanos() {
        return blockedNanos;
    }

    /** The driver has given up. */
    void failed(String reason) {
        if (machine.hasPower()) {
            environment.timeline.violated("No Failure", machine + " failed: " + reason);
        }
    }

    @Override
    public long nanoTime() {
        return machine.clockNanos() + blockedNanos;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        schedule();
    }

    @Override
    public void executeAfterReading(Runnable task) {
        tasksAfterReading.add(task);
        schedule();
    }

    @Override
    public Future<?> schedule(Runnable task, long delayNanos) {
        FutureTask<?> scheduledTask = new FutureTask<>(task, null);
        machine.later(process, blockedNanos + machine.realNanos(delayNanos), () -> {
            if (!scheduledTask.isCancelled()) {
                execute(scheduledTask);
            }
        });
        return scheduledTask;
    }

    private void schedule() {
        if (!scheduled) {
            scheduled = true;
            long untilFreeNanos = Math.max(0, freeNanos - environment.timeline.nowNanos());
            long delayNanos =
                    environment.random.nextLong(environment.conditions().turnNanosMax());
            machine.later(process, untilFreeNanos + delayNanos, this::run);
        }
    }

    private void run() {
        running = true;
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
        for (int left = tasksAfterReading.size(); left > 0; left--) {
            tasksAfterReading.remove().run();
        }
        running = false;
        freeNanos = environment.timeline.nowNanos() + blockedNanos;
        blockedNanos = 0;
        scheduled = false;
        if (!tasks.isEmpty() || !tasksAfterReading.isEmpty()) {
            schedule();
        }
    }
}
