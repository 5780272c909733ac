package io.mandate.testkit.time;

import io.mandate.election.Election;
import io.mandate.election.ElectionBuilder;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.internal.elections.loop.RuntimeDriver;
import io.mandate.election.internal.elections.runtime.RuntimeAccess;
import io.mandate.election.internal.stores.emulation.EmulationAccess;
import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.partition.PartitionedWorkload;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.CasStore;
import io.mandate.election.store.records.EmulatedLeases;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A simulated process in {@link VirtualTime}. It has the event loop of its elections, and a monotonic clock and a wall
 * clock that may drift or jump.
 *
 * <p>While the process is paused, its clocks keep running, but neither its event loop nor tasks from {@link #deliver}
 * run. While its machine is suspended, the monotonic clock and the timers stop too. A task takes no virtual time unless
 * a {@link Preemption} pauses it. An exception from a task propagates out of the {@code run…} method of
 * {@link VirtualTime}.
 *
 * <p>Use this class only on the thread that runs the simulation.
 *
 * @apiNote For applications.
 */
public final class VirtualScheduler implements Scheduler {
    /**
     * The maximum number of queued tasks. Exceeding it indicates an endless loop, and throws
     * {@link IllegalStateException}.
     */
    public static final int TASKS_MAX = 100_000;

    /** The monotonic clock starts below 0, so that tests see its sign change. */
    private static final long MONOTONIC_START_NANOS = -5_000_000_000L;

    /** The initial time of the wall clock, 1 January 2026. */
    private static final long WALL_START_NANOS = 1_767_225_600_000_000_000L;

    private final VirtualTime time;
    private final String name;
    private final double rate;
    private final Queue<Runnable> ready = new ArrayDeque<>();
    private long awakeAtNanos;
    private long suspendedNanos;
    private long suspendedUntilNanos;
    private long wallShiftNanos;
    private long monotonicShiftNanos;
    private @Nullable ElectionRuntime runtime;
    private @Nullable Preemption preemption;
    /** Whether the code that runs now is a task of this process. */
    private boolean insideTask;
    /** Whether a task of the event loop has begun and not ended, even if it is currently paused. */
    private boolean loopBusy;

    private boolean stepPlanned;
    private boolean insideLoop;
    private boolean closed;
    private boolean killed;

    /** Creates a process whose clocks do not drift. */
    public VirtualScheduler(VirtualTime time, String name) {
        this(time, name, 1.0);
    }

    /**
     * Creates a process whose clocks drift.
     *
     * @param name the name of the process in messages
     * @param rate the speed of the process's clocks, from 0.5 to 2; for example, 0.99 is 1 % too slow
     */
    public VirtualScheduler(VirtualTime time, String name, double rate) {
        if (!(rate >= 0.5 && rate <= 2)) {
            throw new IllegalArgumentException("a clock rate of " + rate + " is not between 0.5 and 2");
        }
        this.time = time;
        this.name = name;
        this.rate = rate;
    }

    /**
     * Returns a builder for an election that runs on this process's event loop and clocks.
     *
     * @param seed the seed of this process's random choices. Only the seed of the first election or workload is used
     */
    public ElectionBuilder election(LeaseStore store, long seed) {
        return Election.on(store).runtime(runtime(seed));
    }

    /**
     * Returns a builder for a member of a workload that runs on this process's event loop and clocks.
     *
     * @param workload the name of the workload
     * @param seed the seed of this process's random choices, as for {@link #election}
     */
    public PartitionedWorkload workload(LeaseStore store, String workload, int partitions, long seed) {
        return PartitionedWorkload.of(store, workload, partitions).runtime(runtime(seed));
    }

    /**
     * Opens a lease store on top of a record store, and emulates the leases with this process's event loop and clocks.
     *
     * @param records the record store, which is closed when the returned store is closed
     * @param driftBound see {@link EmulatedLeases#EmulatedLeases(CasStore, double)}
     * @param seed the seed of the returned store's random choices
     */
    public EmulatedLeases emulatedLeases(CasStore records, double driftBound, long seed) {
        return EmulationAccess.of(
                new EmulationAccess.Parts(records, new Loop(), driftBound, new SplittableRandom(seed)));
    }

    private ElectionRuntime runtime(long seed) {
        ElectionRuntime begun = runtime;
        if (begun == null) {
            begun = RuntimeAccess.of(new RuntimeDriver(name -> new Loop(), seed));
            runtime = begun;
        }
        return begun;
    }

    /** Returns the virtual time in which this process runs. */
    public VirtualTime time() {
        return time;
    }

    @Override
    public Moment now() {
        reach(Preemption.Point.CLOCK);
        long monotonicNanos = monotonicNanos();
        reach(Preemption.Point.CLOCK);
        long wallNanos = WALL_START_NANOS + (long) (time.nanos() * rate) + wallShiftNanos;
        reach(Preemption.Point.CLOCK);
        return new Moment(monotonicNanos, wallNanos);
    }

    private long monotonicNanos() {
        long standingNanos = suspendedNanos - Math.max(0, suspendedUntilNanos - time.nanos());
        return MONOTONIC_START_NANOS + (long) ((time.nanos() - standingNanos) * rate) + monotonicShiftNanos;
    }

    @Override
    public void execute(Runnable task) {
        reach(Preemption.Point.EFFECT);
        enqueue(task);
    }

    private void enqueue(Runnable task) {
        if (closed) {
            return;
        }
        if (ready.size() >= TASKS_MAX) {
            throw new IllegalStateException(
                    TASKS_MAX + " tasks wait in " + name + ": it queues tasks faster than it runs them");
        }
        ready.add(task);
        planStep();
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        reach(Preemption.Point.EFFECT);
        return new Wait(delayNanos, task, this::enqueue);
    }

    /**
     * Runs a task outside the event loop, such as the arrival of a response or a step of some work. The task runs at
     * the current virtual time, or when the process resumes if it is paused.
     */
    public void deliver(Runnable action) {
        deliver(0, action);
    }

    /**
     * Runs a task like {@link #deliver(Runnable)} after a delay on the process's monotonic clock, and returns a timer
     * that can cancel the task.
     */
    public Timer deliver(long delayNanos, Runnable action) {
        reach(Preemption.Point.EFFECT);
        return new Wait(delayNanos, action, due -> time.after(0, () -> whenAwake(due)));
    }

    private void whenAwake(Runnable action) {
        if (killed) {
            return;
        }
        if (isStopped()) {
            time.after(awakeAtNanos - time.nanos(), () -> whenAwake(action));
            return;
        }
        insideTask = true;
        try {
            action.run();
        } finally {
            insideTask = false;
        }
    }

    private void planStep() {
        if (!stepPlanned && !loopBusy) {
            stepPlanned = true;
            time.after(0, () -> whenAwake(this::step));
        }
    }

    /**
     * Runs the next task of the event loop. Each task gets its own event on the timeline, so that other events, such as
     * a pause, can come between two tasks.
     */
    private void step() {
        stepPlanned = false;
        Runnable next = ready.poll();
        if (next == null) {
            return;
        }
        insideLoop = true;
        loopBusy = true;
        try {
            next.run();
        } finally {
            insideLoop = false;
            loopBusy = false;
            if (!ready.isEmpty()) {
                planStep();
            }
        }
    }

    /** Returns whether a task of the event loop is running now. The library must never run application code there. */
    public boolean insideLoop() {
        return insideLoop;
    }

    /**
     * Pauses the process for the given time, as SIGSTOP or a long garbage collection does. A task that is already
     * running finishes first.
     */
    public void pause(long nanos) {
        awakeAtNanos = Math.max(awakeAtNanos, time.nanos() + nanos);
    }

    /**
     * Sets the callback that is called at every preemption point in this process's tasks, replacing any previous
     * callback.
     */
    public void preemptBy(Preemption next) {
        preemption = next;
    }

    /**
     * Marks a preemption point, and calls the {@link Preemption} if a task of this process is running. A simulated
     * resource calls this method before it accepts a request.
     */
    public void reach(Preemption.Point point) {
        if (insideTask && preemption != null) {
            // Clear the flag during the callback, so that the callback's own actions are not preempted.
            insideTask = false;
            try {
                preemption.at(point);
            } finally {
                insideTask = true;
            }
        }
    }

    /**
     * Pauses the process in the middle of the current task, and returns when the process resumes. The rest of the
     * simulation continues meanwhile. If another task is paused in that time until a later moment, this method returns
     * only after that task has resumed. Only a {@link Preemption} may call this method.
     */
    public void pauseHere(long nanos) {
        pause(nanos);
        stallHere(nanos);
    }

    /**
     * Pauses only the thread of the current task, and otherwise works like {@link #pauseHere}. The process's other
     * threads continue. They do not block on a lock that the task holds, because all simulated threads share one real
     * thread.
     */
    public void stallHere(long nanos) {
        boolean onLoop = insideLoop;
        insideLoop = false;
        time.passWithinEvent(time.nanos() + nanos);
        while (time.nanos() < awakeAtNanos) {
            time.passWithinEvent(awakeAtNanos);
        }
        insideLoop = onLoop;
    }

    /** Suspends the machine for the given time, which stops both the process and its monotonic clock. */
    public void suspend(long nanos) {
        long untilNanos = time.nanos() + nanos;
        if (untilNanos > suspendedUntilNanos) {
            suspendedNanos += untilNanos - Math.max(time.nanos(), suspendedUntilNanos);
            suspendedUntilNanos = untilNanos;
        }
        pause(nanos);
    }

    /** Returns whether the process is paused, suspended or killed. */
    public boolean isStopped() {
        return killed || time.nanos() < awakeAtNanos;
    }

    /** Moves the wall clock forward, as an operator or NTP might. */
    public void setWallForward(long nanos) {
        wallShiftNanos += nanos;
    }

    /** Moves the wall clock back, as an operator or NTP might. */
    public void setWallBack(long nanos) {
        wallShiftNanos -= nanos;
    }

    /**
     * Makes the monotonic clock jump forward, as after the migration of a virtual machine. Timers that are already set
     * fire late by at most the size of the jump.
     */
    public void setMonotonicForward(long nanos) {
        monotonicShiftNanos += nanos;
    }

    /** Kills the process as SIGKILL does, so that none of its tasks run any more. */
    public void kill() {
        close();
        killed = true;
    }

    @Override
    public void close() {
        closed = true;
        ready.clear();
    }

    @Override
    public String toString() {
        return name;
    }

    /** One of several loops of this process, which share its thread. */
    private final class Loop implements Scheduler {
        private boolean ended;

        @Override
        public Moment now() {
            return VirtualScheduler.this.now();
        }

        @Override
        public void execute(Runnable task) {
            if (!ended) {
                VirtualScheduler.this.execute(unlessEnded(task));
            }
        }

        @Override
        public Timer schedule(long delayNanos, Runnable task) {
            return VirtualScheduler.this.schedule(delayNanos, unlessEnded(task));
        }

        private Runnable unlessEnded(Runnable task) {
            return () -> {
                if (!ended) {
                    task.run();
                }
            };
        }

        @Override
        public void close() {
            ended = true;
        }
    }

    /** A timer on the process' monotonic clock, which may be slow or stopped. */
    private final class Wait implements Timer {
        private final long dueNanos;
        private final Consumer<Runnable> whenDue;
        private @Nullable Runnable task;
        private @Nullable Timer event;

        Wait(long delayNanos, Runnable task, Consumer<Runnable> whenDue) {
            this.dueNanos = monotonicNanos() + Math.max(0, delayNanos);
            this.task = task;
            this.whenDue = whenDue;
            checkDue();
        }

        private void checkDue() {
            long remainingNanos = dueNanos - monotonicNanos();
            if (remainingNanos <= 0) {
                whenDue.accept(this::run);
                return;
            }
            long standsNanos = Math.max(0, suspendedUntilNanos - time.nanos());
            event = time.after(standsNanos + (long) Math.ceil(remainingNanos / rate), this::checkDue);
        }

        private void run() {
            Runnable mine = task;
            if (mine != null) {
                task = null;
                mine.run();
            }
        }

        @Override
        public void cancel() {
            task = null;
            if (event != null) {
                event.cancel();
            }
        }
    }
}
