package io.mandate.verify.simulation.store;

import io.mandate.server.raft.NodeLoop;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/**
 * The loop of a process in virtual time. It is blocked while it fsyncs the disk: what it sends after that leaves later,
 * and it runs again only then.
 */
final class VirtualLoop implements NodeLoop {
    /** After a longer fsync the watchdog has relieved the loop. */
    private static final long UNRELIEVED_NANOS_MAX = 160 * Environment.MILLIS;

    private final Environment environment;
    private final Machine machine;
    private final NodeProcess process;
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final Deque<Runnable> tasksAfterReading = new ArrayDeque<>();
    private boolean scheduled;
    private boolean running;
    private long blockedNanos;
    private long behindNanos;
    private long freeNanos;

    VirtualLoop(Environment environment, Machine machine, NodeProcess process) {
        this.environment = environment;
        this.machine = machine;
        this.process = process;
    }

    /** The disk is being fsynced, by this loop or by another thread. */
    void force() {
        if (running) {
            long slowNanos = machine.health().slowNanos();
            blockedNanos += environment.random.nextLong(environment.conditions().fsyncNanosMax())
                    + (slowNanos > UNRELIEVED_NANOS_MAX ? 0 : slowNanos);
        }
        behindNanos = 0;
    }

    /** Runs the task of another thread, which ends now. Until its fsync, the clock shows when it began. */
    void runBeside(long fsyncNanos, Runnable task) {
        behindNanos = fsyncNanos;
        try {
            task.run();
        } finally {
            behindNanos = 0;
        }
    }

    /** How long the present run was blocked so far. */
    long blockedNanos() {
        return blockedNanos;
    }

    @Override
    public long nanoTime() {
        return machine.clockNanos() + blockedNanos - behindNanos;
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

    /** If the disk hangs or is very slow, another thread stands in for the loop's until the call returns. */
    @Override
    public void executeBlocking(Runnable call, Runnable then) {
        long slowNanos = machine.health().slowNanos();
        if (slowNanos > UNRELIEVED_NANOS_MAX) {
            machine.later(process, slowNanos, () -> execute(() -> callUnlessHung(call, then, slowNanos)));
        } else {
            execute(() -> callUnlessHung(call, then, 0));
        }
    }

    private void callUnlessHung(Runnable call, Runnable then, long hungNanos) {
        long hangNanos = machine.health().hangNanos();
        if (hangNanos > 0) {
            machine.later(process, hangNanos, () -> execute(() -> callUnlessHung(call, then, hungNanos + hangNanos)));
        } else {
            runBeside(hungNanos, call);
            then.run();
        }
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
                    environment.random.nextLong(environment.conditions().iterationNanosMax());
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
