package io.mandate.outbox;

import io.mandate.outbox.internal.table.Claim;
import io.mandate.outbox.internal.table.Outcomes;
import io.mandate.outbox.internal.table.State;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/**
 * Keeps the leases of this instance's attempts up to their time limits, on a thread of its own. On another, it takes
 * back the messages whose leases have run out on any instance. Thread-safe.
 */
final class LeaseKeeper implements AutoCloseable {
    private static final Logger LOG = Parts.LOG;
    private static final long TICK_MILLIS = 100;

    /** A lease is renewed this many times within its length, so that all renewals but the last may fail. */
    private static final int RENEWALS_PER_LEASE = 4;

    private final Parts parts;
    private final Complaints complaints;

    /** The attempts whose outcome is not stored yet, each with the time of its last renewal. */
    private final Map<Attempt, Long> held = new ConcurrentHashMap<>();

    private final ScheduledExecutorService renewals = Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform()
            .name("outbox-leases")
            .daemon()
            .inheritInheritableThreadLocals(false)
            .factory());
    private final AtomicBoolean isTicking = new AtomicBoolean();
    private final AtomicBoolean isTidying = new AtomicBoolean();

    LeaseKeeper(Parts parts, Complaints complaints) {
        this.parts = parts;
        this.complaints = complaints;
    }

    void hold(Attempt attempt) {
        held.put(attempt, attempt.claimedNanos);
        tickSoon();
    }

    void release(Attempt attempt) {
        held.remove(attempt);
    }

    private void tickSoon() {
        if (!held.isEmpty() && isTicking.compareAndSet(false, true)) {
            renewals.schedule(this::tick, TICK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void tick() {
        long nowNanos = System.nanoTime();
        long pauseNanos = parts.leases().lease().toNanos() / RENEWALS_PER_LEASE;
        held.keySet().forEach(attempt -> attempt.enforceTimeLimit(nowNanos));
        try {
            if (held.values().stream().anyMatch(renewed -> nowNanos - renewed >= pauseNanos)) {
                parts.table().useBesidePool(connection -> renew(connection, nowNanos, pauseNanos / 2));
            }
        } catch (SQLException | RuntimeException failure) {
            complaints.ofTable(failure);
            held.replaceAll((_, renewed) -> Math.max(renewed - nowNanos, -pauseNanos * 3 / 4) + nowNanos);
        } finally {
            isTicking.set(false);
            tickSoon();
        }
    }

    /** Also renews leases that are nearly due, which saves logins. */
    private boolean renew(Connection connection, long nowNanos, long ageNanosMin) throws SQLException {
        for (Map.Entry<Attempt, Long> each : Map.copyOf(held).entrySet()) {
            if (nowNanos - each.getValue() >= ageNanosMin) {
                parts.leases().renew(connection, each.getKey().claim);
                held.replace(each.getKey(), nowNanos);
                if (each.getKey().hangs(nowNanos)) {
                    giveUp(connection, each.getKey());
                }
            }
        }
        return true;
    }

    /** A retry would take another thread, so the message is dead. Its lease is kept until that is stored. */
    private void giveUp(Connection connection, Attempt hung) {
        try {
            if (parts.leases().takeBack(connection, hung.claim, Retries.hung())) {
                LOG.error("outbox-message-dead handler={} message={}", hung.lane.handler.name(), hung.claim.id());
            }
            if (!parts.leases().isRunning(connection, hung.claim)) {
                release(hung);
                hung.abandon();
            }
        } catch (SQLException refused) {
            complaints.ofEviction(refused);
        }
    }

    /** Takes back messages and deletes finished ones in the background, unless that is under way. */
    void tidy() {
        if (isTidying.compareAndSet(false, true)) {
            Thread.ofPlatform().name("outbox-tidying").daemon().start(() -> {
                try {
                    parts.table().use(this::takeBackAndPurge);
                } catch (SQLException | RuntimeException failure) {
                    complaints.ofTable(failure);
                } finally {
                    isTidying.set(false);
                }
            });
        }
    }

    private boolean takeBackAndPurge(Connection connection) throws SQLException {
        for (Claim lost : parts.leases().expired(connection)) {
            try {
                takeBack(connection, lost);
            } catch (SQLException refused) {
                complaints.ofEviction(refused);
            }
        }
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
        boolean hasMore = true;
        while (hasMore && System.nanoTime() - endNanos < 0) {
            hasMore = parts.leases().purge(connection);
        }
        return hasMore;
    }

    private void takeBack(Connection connection, Claim lost) throws SQLException {
        Outcomes.Next next = Retries.afterLostLease(lost);
        if (parts.leases().takeBack(connection, lost, next)) {
            LOG.warn("outbox-lease-lost message={} attempt={}", lost.id(), lost.attempt());
            if (next.state() == State.DEAD) {
                LOG.error("outbox-message-dead message={}", lost.id());
            }
        }
    }

    @Override
    public void close() {
        held.clear();
        renewals.shutdownNow();
    }
}
