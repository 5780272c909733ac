package io.mandate.election.internal.elections.loop;

import io.mandate.election.internal.elections.process.ProcessMarks;
import io.mandate.election.internal.elections.session.SessionOptions;
import io.mandate.election.internal.threads.KeepAlive;
import io.mandate.election.internal.threads.OwnedThreads;
import io.mandate.election.internal.threads.UserCodeExecutor;
import io.mandate.election.internal.time.LoopFactory;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.internal.time.SystemScheduler;
import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The implementation behind a public {@code ElectionRuntime}. It owns what the runtime's elections share: the event
 * loops with their leases, the worker threads for users' code, and the shutdown hook. Thread-safe.
 */
public final class RuntimeDriver {
    /** How long closing waits for threads. All elections have been left by then, so only callbacks may still run. */
    private static final Duration THREADS_END_MAX = Duration.ofSeconds(10);

    private static final long IDLE_THREAD_SECONDS = 10;
    private static final String KEEP_ALIVE = "mandate-keep-alive";

    private static final Logger LOG = LoggerFactory.getLogger(RuntimeDriver.class);

    private final OwnedThreads threads;
    private final ThreadPoolExecutor workers;
    private final StoreLoops loops;
    private final LongSupplier seeds;
    private final boolean hasHook;
    private final boolean isVirtual;
    private final Monitors monitors;
    private final @Nullable String workload;
    private final KeepAlive keepAlive;
    private final Participants participants;
    private final KeptLeases keptLeases;

    /** A runtime with the clocks of this machine. */
    public RuntimeDriver() {
        this.threads = new OwnedThreads();
        this.workers = workers(threads);
        this.monitors = new Monitors(workers);
        this.loops =
                new StoreLoops(name -> new SystemScheduler(threads.named(name)), monitors, ProcessMarks::ofThisProcess);
        this.seeds = () -> ThreadLocalRandom.current().nextLong();
        this.keepAlive = new KeepAlive(threads.named(KEEP_ALIVE));
        this.hasHook = true;
        this.isVirtual = false;
        this.participants = new Participants(true);
        this.keptLeases = new KeptLeases(loops, participants);
        this.workload = null;
    }

    /**
     * A runtime in virtual time. It has no shutdown hook: virtual time stands still at shutdown, so no election would
     * close.
     *
     * @param seed the seed of all random choices
     */
    public RuntimeDriver(LoopFactory virtualLoops, long seed) {
        this.threads = new OwnedThreads();
        this.workers = workers(threads);
        this.monitors = new Monitors(workers);
        this.loops = new StoreLoops(virtualLoops, monitors, () -> ProcessMarks.NONE);
        this.seeds = () -> seed;
        this.isVirtual = true;
        this.keepAlive = new KeepAlive(threads.named(KEEP_ALIVE));
        this.hasHook = false;
        this.participants = new Participants(false);
        this.keptLeases = new KeptLeases(loops, participants);
        this.workload = null;
    }

    private RuntimeDriver(RuntimeDriver whole, String workload) {
        this.threads = whole.threads;
        this.workers = whole.workers;
        this.loops = whole.loops;
        this.seeds = whole.seeds;
        this.isVirtual = whole.isVirtual;
        this.keepAlive = whole.keepAlive;
        this.hasHook = false;
        this.participants = new Participants(false);
        this.keptLeases = new KeptLeases(loops, participants);
        this.monitors = whole.monitors;
        this.workload = workload;
    }

    /**
     * Creates a pool with one thread for each running task. Idle threads end, and tasks that come after the pool's
     * shutdown run on new threads.
     */
    private static ThreadPoolExecutor workers(OwnedThreads threads) {
        ThreadFactory factory = threads.numbered("mandate-work-");
        return new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                IDLE_THREAD_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                factory,
                (task, ended) -> factory.newThread(task).start());
    }

    /**
     * Returns a driver that shares this runtime's loops and threads, for the elections of one participant. The
     * participant closes these elections itself, in the right order.
     */
    public RuntimeDriver forElectionsOfParticipant(String itsWorkload) {
        return new RuntimeDriver(this, itsWorkload);
    }

    /** Interrupts the work of this driver's elections, and returns whether they have any on threads. */
    public boolean interruptWork() {
        return participants.interruptAll();
    }

    /** The workload whose elections use this driver; null if the driver belongs to a whole runtime. */
    public @Nullable String workload() {
        return workload;
    }

    public Monitors monitors() {
        return monitors;
    }

    /**
     * Checks that elections can begin on this store. A closed store is refused, because a candidate would wait for ever
     * on it. A driver from {@link #forElectionsOfParticipant} checks nothing, because its participant was checked when
     * it began.
     *
     * @throws IllegalStateException if the store or this runtime is closed
     */
    public void requireOpen(LeaseStore store) {
        if (workload != null) {
            return;
        }
        participants.requireOpen();
        if (store.isClosed()) {
            throw new IllegalStateException("the connection to "
                    + store.guarantees().store() + " is closed: open another one, and join the election there");
        }
    }

    /** Runs users' code on threads of the library. */
    public Executor workers() {
        return workers;
    }

    /**
     * Returns the executor for the application's code. In virtual time, other threads must not take part.
     *
     * @param chosen null if the application has not chosen an executor
     */
    public UserCodeExecutor userCode(@Nullable Executor chosen) {
        return switch (chosen) {
            case null -> UserCodeExecutor.direct(workers, workers);
            case UserCodeExecutor shared -> shared;
            default ->
                isVirtual ? UserCodeExecutor.direct(chosen, workers) : UserCodeExecutor.throughWorker(chosen, workers);
        };
    }

    /**
     * Opens a loop for one participant, which must end it by calling {@link #endLoop}.
     *
     * @throws IllegalStateException if this runtime is closed
     */
    public Scheduler openLoop(String name) {
        return loops.open(name);
    }

    public void endLoop(Scheduler opened) {
        loops.end(opened);
    }

    /**
     * Returns the loop that the candidates with this store and TTL share. Call {@link #releaseLoop} once for each call.
     *
     * @throws IllegalArgumentException if the store cannot hold an election safely
     * @throws IllegalStateException if the store or this runtime is closed
     */
    public StoreLoop useLoop(LeaseStore store, SessionOptions session) {
        requireOpen(store);
        store.guarantees().requireElectable(session.ttlMillis());
        return loops.use(store, session, seed());
    }

    /** Ends one use of a loop. If it was the last, the future completes when the lease has been given back. */
    public CompletableFuture<Void> releaseLoop(LeaseStore store, SessionOptions session) {
        return loops.release(store, session);
    }

    /** Keeps the lease of a loop while no candidate uses it, until it is released. Fails as {@link #useLoop} does. */
    public KeptLeases.Lease keepLease(LeaseStore store, SessionOptions session, boolean leavesAtShutdown) {
        return keptLeases.keep(useLoop(store, session), store, session, leavesAtShutdown);
    }

    /**
     * Keeps the JVM from exiting until the future completes. Has no effect in a driver from
     * {@link #forElectionsOfParticipant}, or in virtual time, which passes only while the test runs.
     */
    public void keepJvmAliveUntil(CompletableFuture<?> end) {
        if (hasHook) {
            keepAlive.until(end);
        }
    }

    /** Returns a seed for random choices. */
    public long seed() {
        return seeds.getAsLong();
    }

    /**
     * Registers a participant, to be closed with this runtime.
     *
     * @throws IllegalStateException if this runtime is closed; the participant is closed then
     */
    public void add(Participant participant) {
        participants.add(participant);
    }

    public void remove(Participant participant) {
        participants.remove(participant);
    }

    public boolean hasParticipant(String name) {
        return participants.has(name);
    }

    /** The participants that the end of the JVM waits for. */
    List<Participant> leavingAtShutdown() {
        return participants.leavingAtShutdown();
    }

    /**
     * Closes all participants, and completes when they have left and the threads are ending. If a participant's own
     * work waits for the returned future, the wait throws an {@link IllegalStateException}, because it would deadlock.
     */
    public CompletableFuture<Void> closeAsync() {
        return participants.closeAsync(() -> {
            loops.close();
            workers.shutdown();
        });
    }

    /**
     * As {@link #closeAsync}, and waits until the threads have ended.
     *
     * @throws IllegalStateException if work of a participant calls it, which would wait for itself; nothing is closed
     *     then
     */
    public void close() {
        participants.requireOtherThread("close()");
        closeAsync().join();
        List<String> left = threads.awaitEnd(THREADS_END_MAX);
        if (!left.isEmpty()) {
            LOG.warn("runtime-threads-still-run threads={} remedy=\"callbacks must return\"", left);
        }
    }
}
