package io.mandate.testkit.time;

import io.mandate.election.Election;
import io.mandate.election.ElectionBuilder;
import io.mandate.election.ElectionRuntime;
import io.mandate.election.internal.loop.RuntimeDriver;
import io.mandate.election.internal.records.EmulationAccess;
import io.mandate.election.internal.runtime.RuntimeAccess;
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
 * A process in {@link VirtualTime}: the loop of its elections, and two clocks that may be wrong.
 *
 * <p>While the process is paused, neither its loop nor tasks from {@link #deliver} run, but its clocks do. While its
 * machine is suspended, the monotonic clock stops too, and so do the timers. An exception of a task ends the
 * {@code run…} method of the timeline. Confined to the timeline's thread.
 *
 * <p>A task takes no time, unless a {@link Preemption} stops it in the middle.
 */
@SuppressWarnings("deprecation") // It has a deprecated supertype for earlier programs.
public final class VirtualScheduler implements Scheduler, io.mandate.election.RuntimeSource {
    /** The limit of waiting tasks: more are an endless loop. */
    public static final int TASKS_MAX = 100_000;

    /** The monotonic clock starts below 0, so that tests see its sign change. */
    private static final long MONOTONIC_START_NANOS = -5_000_000_000L;

    /** 1 January 2026. */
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
    /** Whether a task of the loop has begun and not ended, be it stopped. */
    private boolean loopBusy;

    private boolean stepPlanned;
    private boolean insideLoop;
    private boolean closed;
    private boolean killed;

    /** A process with exact clocks. */
    public VirtualScheduler(VirtualTime time, String name) {
        this(time, name, 1.0);
    }

    /**
     * A process with clocks that drift.
     *
     * @param name for messages
     * @param rate the speed of its clocks, from 0.5 to 2; 0.99 is 1 % too slow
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
     * Configures a candidate that uses this process' loop and clocks.
     *
     * @param seed of the random choices in this process; the first one counts
     */
    public ElectionBuilder election(LeaseStore store, long seed) {
        return Election.on(store).runtime(runtime(seed));
    }

    /**
     * Configures a member of a workload that uses this process' loop and clocks.
     *
     * @param workload its name
     * @param seed as for {@link #election}
     */
    public PartitionedWorkload workload(LeaseStore store, String workload, int partitions, long seed) {
        return PartitionedWorkload.of(store, workload, partitions).runtime(runtime(seed));
    }

    /**
     * Opens a store without leases in this process: the leases are emulated on its loop and by its clocks.
     *
     * @param records closed with the result
     * @param driftBound see {@link EmulatedLeases#EmulatedLeases(CasStore, double)}
     * @param seed of the random choices of this client
     */
    public EmulatedLeases emulatedLeases(CasStore records, double driftBound, long seed) {
        return EmulationAccess.of(
                new EmulationAccess.Parts(records, new Loop(), driftBound, new SplittableRandom(seed)));
    }

    /** @deprecated use {@link #election} or {@link #workload} */
    @Deprecated
    @Override
    public ElectionRuntime electionRuntime(long seed) {
        return runtime(seed);
    }

    private ElectionRuntime runtime(long seed) {
        ElectionRuntime begun = runtime;
        if (begun == null) {
            begun = RuntimeAccess.of(new RuntimeDriver(name -> new Loop(), seed));
            runtime = begun;
        }
        return begun;
    }

    /** The timeline of this process. */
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
                    TASKS_MAX + " tasks wait in " + name + ": the process plans more than it runs");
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
     * Runs a task outside the loop, such as the arrival of an answer or a step of some work: at once, or when the
     * process runs again.
     */
    public void deliver(Runnable action) {
        deliver(0, action);
    }

    /** Runs a task as {@link #deliver(Runnable)} does, after a delay on the process' monotonic clock. */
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

    /** Runs one task for each event of the timeline, so that other events, such as a pause, may come between two. */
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

    /** Whether a task of the loop is running now. Code of the library's users must never run there. */
    public boolean insideLoop() {
        return insideLoop;
    }

    /** Stops the process for a time, as SIGSTOP or a long garbage collection does. A running task finishes first. */
    public void pause(long nanos) {
        awakeAtNanos = Math.max(awakeAtNanos, time.nanos() + nanos);
    }

    /** Calls a preemption at every point in the middle of this process' tasks, in place of the one before. */
    public void preemptBy(Preemption next) {
        preemption = next;
    }

    /**
     * Calls the preemption, if a task of this process is running. For a simulated resource, before it takes a request.
     */
    public void reach(Preemption.Point point) {
        if (insideTask && preemption != null) {
            // What the preemption itself does is no part of the task.
            insideTask = false;
            try {
                preemption.at(point);
            } finally {
                insideTask = true;
            }
        }
    }

    /**
     * Pauses the process in the middle of a task, and returns when it runs again. All else goes on meanwhile. If
     * another task is stopped meanwhile for longer, this one waits for it. Only a {@link Preemption} may call this.
     */
    public void pauseHere(long nanos) {
        pause(nanos);
        stallHere(nanos);
    }

    /**
     * As {@link #pauseHere}, but stops only the thread of the present task: the process' other threads go on. They do
     * not wait for a lock that the task holds, because all run on the timeline's thread.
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

    /** Suspends the machine for a time: the process and its monotonic clock stop. */
    public void suspend(long nanos) {
        long untilNanos = time.nanos() + nanos;
        if (untilNanos > suspendedUntilNanos) {
            suspendedNanos += untilNanos - Math.max(time.nanos(), suspendedUntilNanos);
            suspendedUntilNanos = untilNanos;
        }
        pause(nanos);
    }

    /** Whether the process is paused, suspended or killed. */
    public boolean isStopped() {
        return killed || time.nanos() < awakeAtNanos;
    }

    /** Sets the wall clock forward, as an operator or a time service may. */
    public void setWallForward(long nanos) {
        wallShiftNanos += nanos;
    }

    /** Sets the wall clock back, as an operator or a time service may. */
    public void setWallBack(long nanos) {
        wallShiftNanos -= nanos;
    }

    /**
     * Lets the monotonic clock jump forward, as on a virtual machine that has moved. Timers that wait already are late
     * by that much at most.
     */
    public void setMonotonicForward(long nanos) {
        monotonicShiftNanos += nanos;
    }

    /** Ends the process, as SIGKILL does. */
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
            look();
        }

        private void look() {
            long remainingNanos = dueNanos - monotonicNanos();
            if (remainingNanos <= 0) {
                whenDue.accept(this::run);
                return;
            }
            long standsNanos = Math.max(0, suspendedUntilNanos - time.nanos());
            event = time.after(standsNanos + (long) Math.ceil(remainingNanos / rate), this::look);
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
