package io.mandate.console.store;

import io.mandate.console.view.ElectionIndex;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.EmulatedLeases;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Polls a store (or one Raft group of a Mandate cluster) and shares the result among all browsers that show the
 * console. It polls only when a browser asks and the cached result is stale, and disconnects after some seconds without
 * requests. An unwatched console therefore puts no load on the store. Thread-safe.
 */
final class SharedPoll implements AutoCloseable {
    private static final long PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    /**
     * The pause after a poll as a multiple of its duration, so that polling takes at most a fifth of the time, unless
     * the pause reaches {@link #PAUSE_NANOS_MAX}.
     */
    private static final int PAUSE_PER_WORK = 4;

    private static final long IDLE_SECONDS = 5;

    /**
     * The result of one poll.
     *
     * @param homeGroup the group to show first: this group, unless it has none of the requested names
     */
    record Reading(String store, int groups, int homeGroup, Snapshot keys, ElectionIndex index, long atNanos) {}

    private record Connected(LeaseStore store, Survey survey) {}

    private final ShownStore store;
    private final int group;
    private final Supplier<List<String>> shown;
    private final LongSupplier clock;
    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(1, SharedPoll::daemon);

    /** The leases that earlier polls saw. Confined to the polling thread. */
    private final RecordSurvey.Memory memory = new RecordSurvey.Memory();

    /** The connection to the store; null while there is none. Confined to the polling thread. */
    private @Nullable Connected connected;

    private @Nullable CompletableFuture<Reading> latest;
    private @Nullable ScheduledFuture<?> disconnection;
    private long dueNanos;

    /** @param clock as {@link System#nanoTime} */
    SharedPoll(ShownStore store, int group, Supplier<List<String>> shown, LongSupplier clock) {
        this.store = store;
        this.group = group;
        this.shown = shown;
        this.clock = clock;
        thread.setRemoveOnCancelPolicy(true);
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    private static Thread daemon(Runnable work) {
        Thread thread = new Thread(work, "mandate-console-poll");
        thread.setDaemon(true);
        return thread;
    }

    /**
     * Returns the poll in progress, or the last poll if it is recent, or else starts a new one. A failed poll is shared
     * in the same way.
     */
    synchronized CompletableFuture<Reading> reading() {
        if (latest == null || (latest.isDone() && clock.getAsLong() - dueNanos >= 0)) {
            latest = CompletableFuture.supplyAsync(this::read, thread);
        }
        if (disconnection != null) {
            disconnection.cancel(false);
        }
        disconnection = thread.schedule(this::disconnect, IDLE_SECONDS, TimeUnit.SECONDS);
        return latest;
    }

    /** Marks the cached result as stale, so that the page shows the effect of an action at once. */
    synchronized void outdate() {
        dueNanos = clock.getAsLong();
    }

    private Reading read() {
        long pauseNanos = PAUSE_NANOS_MIN;
        try {
            boolean isFirst = connected == null;
            Connected present = connect();
            long startNanos = clock.getAsLong();
            Snapshot keys = new Snapshot();
            List<String> names = shown.get();
            if (names.size() > StoreConsole.NAMES_MAX) {
                names = names.subList(0, StoreConsole.NAMES_MAX);
                keys.notice(
                        "Only " + names.size() + " elections and workloads are read: 'mandate console' shows others.");
            }
            present.survey.read(names, keys);
            keys.absent().forEach(name -> keys.notice(store.absenceOf(present.store, group, name)));
            boolean hasNone = !names.isEmpty() && keys.absent().containsAll(names);
            int home = hasNone ? store.homeOf(present.store, names.getFirst()) : group;
            ElectionIndex index = new ElectionIndex(keys, ElectionIndex.KEYS_MAX);
            long endNanos = clock.getAsLong();
            // Do not scale the pause by the first poll, which also loads classes, logs in, and reads every record.
            long forWorkNanos = isFirst ? 0 : Math.min(PAUSE_NANOS_MAX, PAUSE_PER_WORK * (endNanos - startNanos));
            long forCostNanos = TimeUnit.MILLISECONDS.toNanos(present.survey.pauseMillisMin());
            pauseNanos = Math.max(pauseNanos, Math.max(forWorkNanos, forCostNanos));
            return new Reading(
                    present.store.guarantees().store(), store.groups(present.store), home, keys, index, endNanos);
        } finally {
            synchronized (this) {
                dueNanos = clock.getAsLong() + pauseNanos;
            }
        }
    }

    private Connected connect() {
        if (connected == null) {
            LeaseStore opened = store.open(group);
            try {
                connected = new Connected(
                        opened,
                        opened instanceof EmulatedLeases emulated
                                ? new RecordSurvey(emulated.reader(), clock, memory)
                                : store.survey(opened, group));
            } catch (RuntimeException unusable) {
                store.close(opened);
                throw unusable;
            }
        }
        return connected;
    }

    private void disconnect() {
        Connected present = connected;
        connected = null;
        if (present != null) {
            present.survey.close();
            store.close(present.store);
        }
    }

    @Override
    public void close() {
        thread.execute(this::disconnect);
        thread.shutdown();
    }
}
