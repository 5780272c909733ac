package io.mandate.election.internal.jdbc.turns;

import io.mandate.election.internal.LockRequests;
import io.mandate.election.internal.LockRequests.Request;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Tells whether the thread of a run waits for another run of this process: for its Java lock, or for its distributed
 * lock, also by way of other threads. Thread-safe.
 */
final class LockWaits {
    private static final boolean KNOWS_LOCK_OWNERS =
            ModuleLayer.boot().findModule("java.management").isPresent();

    /** The limit of threads to follow, which also ends a cycle. */
    private static final int CHAIN_MAX = 8;

    private static final long NOBODY = -1;

    private static final Map<Long, LockWaits> OF_THREADS = new ConcurrentHashMap<>();

    final Thread thread = Thread.currentThread();

    private final long id = thread.threadId();

    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private final Runnable endOfWatch = LockRequests.follow(this::requested);

    private LockWaits() {}

    /** Follows the locks of this thread, until this thread calls {@link #close}. */
    static LockWaits followThisThread() {
        LockWaits waits = new LockWaits();
        OF_THREADS.put(waits.id, waits);
        return waits;
    }

    private void requested(Request request) {
        requests.removeIf(Request::isOver);
        requests.add(request);
    }

    void close() {
        endOfWatch.run();
        OF_THREADS.remove(id, this);
    }

    boolean waitsFor(LockWaits other) {
        long awaited = thread.getState() == Thread.State.RUNNABLE ? NOBODY : id;
        for (int i = 0; i < CHAIN_MAX && awaited != NOBODY; i++) {
            awaited = awaitedBy(awaited);
            if (awaited == other.id) {
                return true;
            }
        }
        return false;
    }

    private static long awaitedBy(long thread) {
        LockWaits run = OF_THREADS.get(thread);
        for (Request request : run == null ? List.<Request>of() : run.requests) {
            long owner = request.isPending() ? ownerOf(request.lock()) : NOBODY;
            if (owner != NOBODY) {
                return owner;
            }
        }
        ThreadInfo info =
                KNOWS_LOCK_OWNERS ? ManagementFactory.getThreadMXBean().getThreadInfo(thread) : null;
        // The run that asks has the monitor of the pool's share, for which a holder waits only for a moment.
        return info == null || String.valueOf(info.getLockName()).startsWith(PoolShare.class.getName() + "@")
                ? NOBODY
                : info.getLockOwnerId();
    }

    private static long ownerOf(String lock) {
        return OF_THREADS.values().stream()
                .filter(run ->
                        run.requests.stream().anyMatch(request -> request.lock().equals(lock) && request.isHeld()))
                .mapToLong(run -> run.id)
                .findFirst()
                .orElse(NOBODY);
    }
}
