package io.mandate.outbox;

import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.outbox.internal.table.Claim;
import io.mandate.outbox.internal.table.Claims;
import io.mandate.outbox.internal.table.State;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Delivers messages from a start of the outbox to its stop. One thread stores the outcomes of the attempts that have
 * ended, and then claims a message for each free place. So nothing is claimed that does not begin at once, and a fault
 * repeats at most one call for each place.
 */
final class Dispatcher {
    private static final long PEEK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The first attempt to end waits for others as long as a claim takes, up to this, so that one statement serves
     * many.
     */
    private static final long GATHER_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(3);

    /** How soon the table is polled after a send whose commit is not seen. Each further pause is twice as long. */
    private static final long FOLLOW_UP_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final Duration AFTER_INTERRUPT = Duration.ofSeconds(2);

    /** Retries take at most this part of a handler's threads, so that they cannot crowd out fresh messages. */
    private static final int PART_OF_RETRIES = 4;

    private final Parts parts;
    private final Complaints complaints = new Complaints();
    private final LeaseKeeper leases;

    /** Each handler's lanes, in the order of {@link State#WAITING}. */
    private final SequencedMap<String, List<Lane>> lanes = new LinkedHashMap<>();

    private final Thread thread = Thread.ofPlatform()
            .name("outbox")
            .daemon()
            .inheritInheritableThreadLocals(false)
            .unstarted(this::run);
    private final Semaphore news = new Semaphore(0);
    private final Set<Attempt> running = ConcurrentHashMap.newKeySet();
    private final BlockingQueue<Attempt> ended = new LinkedBlockingQueue<>();
    private final Set<String> committed = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean hasUnseenCommit = new AtomicBoolean();
    private volatile boolean isStopping;

    // Confined to the thread.
    private final List<Attempt> unstored = new ArrayList<>();
    private long peekNanos = System.nanoTime();
    private long peekPauseNanos = PEEK_NANOS;
    private long gatherNanos;

    Dispatcher(Parts parts, Collection<Handler<?>> handlers) {
        this.parts = parts;
        this.leases = new LeaseKeeper(parts, complaints);
        handlers.forEach(handler -> lanes.put(
                handler.name(),
                State.WAITING.stream()
                        .map(state -> new Lane(handler, state, new SplittableRandom()))
                        .toList()));
        thread.start();
    }

    void committed(String handler) {
        if (committed.add(handler)) {
            news.release();
        }
    }

    void sentWithUnseenCommit() {
        if (hasUnseenCommit.compareAndSet(false, true)) {
            news.release();
        }
    }

    /** Lets the calls finish, and interrupts those that outlast the timeout. */
    void stop(Duration timeout) throws InterruptedException {
        isStopping = true;
        news.release();
        try {
            if (!thread.join(timeout)) {
                running.forEach(Attempt::interrupt);
                thread.join(AFTER_INTERRUPT);
            }
        } finally {
            thread.interrupt();
        }
    }

    private void run() {
        try (leases) {
            while (!isStopping || !running.isEmpty() || !unstored.isEmpty()) {
                var _ = news.tryAcquire(nanosUntilWork(), TimeUnit.NANOSECONDS);
                news.drainPermits();
                takeNews();
                try {
                    if (nanosUntilWork() <= 0) {
                        parts.table().use(this::work);
                    }
                } catch (SQLException | RuntimeException | OutOfMemoryError failure) {
                    complaints.ofTable(failure);
                    TimeUnit.NANOSECONDS.sleep(SqlFailures.isConflict(failure) ? FOLLOW_UP_NANOS : PEEK_NANOS);
                }
            }
        } catch (InterruptedException stopped) {
            // The leases of the remaining attempts run out.
        }
    }

    private void takeNews() throws InterruptedException {
        long nowNanos = System.nanoTime();
        for (Attempt next = ended.poll(); next != null; ) {
            noteEnd(next, nowNanos);
            next = running.isEmpty()
                    ? null
                    : ended.poll(nowNanos + gatherNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        }
        for (String handler : List.copyOf(committed)) {
            committed.remove(handler);
            lanesOf(handler).getFirst().mayHaveMore(nowNanos);
        }
        if (hasUnseenCommit.getAndSet(false)) {
            peekPauseNanos = FOLLOW_UP_NANOS;
            peekNanos = nowNanos + Math.min(peekNanos - nowNanos, FOLLOW_UP_NANOS);
        }
    }

    private List<Lane> lanesOf(String handler) {
        return Objects.requireNonNull(lanes.get(handler));
    }

    private void noteEnd(Attempt attempt, long nowNanos) {
        Lane lane = attempt.lane;
        Attempt.Outcome outcome = attempt.outcome();
        running.remove(attempt);
        lane.running--;
        unstored.add(attempt);
        switch (outcome.result()) {
            case RETURNED, COMPLETED ->
                lanesOf(lane.handler.name()).stream()
                        .filter(each -> each == lane || each.state != State.UNREADABLE)
                        .forEach(Lane::serviceWorks);
            case FAILED, ABANDONED -> lane.failed(nowNanos);
            case UNREADABLE -> {
                complaints.ofPayload(
                        lane.handler.name(),
                        attempt.claim.id(),
                        Objects.requireNonNull(outcome.next()).cause());
                lanesOf(lane.handler.name()).getLast().failed(nowNanos);
            }
            case UNDELIVERABLE, NOT_CALLED -> {}
        }
    }

    private long nanosUntilWork() {
        long nowNanos = System.nanoTime();
        long least = unstored.isEmpty() ? peekNanos - nowNanos : 0;
        for (Lane lane : admitted(nowNanos)) {
            least = placesOf(lane) > 0 ? Math.min(least, lane.nanosUntilReady(nowNanos)) : least;
        }
        return least;
    }

    /**
     * Returns the lanes that may claim, those of retries first. A suspect runs alone: while one is due, the instance
     * lets its calls end and begins no others.
     */
    private List<Lane> admitted(long nowNanos) {
        List<Lane> all = lanes.values().stream()
                .flatMap(its -> (its.getFirst().handler.threads() > 1 ? its.reversed() : its).stream())
                .toList();

        Optional<Lane> suspect = all.stream()
                .filter(lane ->
                        lane.state == State.SUSPECT && lane.nanosUntilReady(nowNanos) <= 0 && placesOf(lane) > 0)
                .findFirst();
        if (isStopping || running.stream().anyMatch(attempt -> attempt.lane.state == State.SUSPECT)) {
            return List.of();
        }
        return suspect.map(lane -> running.isEmpty() ? List.of(lane) : List.<Lane>of())
                .orElse(all);
    }

    private int placesOf(Lane lane) {
        int free = lane.handler.threads()
                - lanesOf(lane.handler.name()).stream()
                        .mapToInt(each -> each.running + each.abandoned.get())
                        .sum();
        return switch (lane.state) {
            case RETRY, UNREADABLE ->
                Math.min(free, Math.max(1, lane.handler.threads() / PART_OF_RETRIES) - lane.running);
            case SUSPECT -> Math.min(free, 1);
            default -> free;
        };
    }

    private boolean work(Connection connection) throws SQLException {
        if (System.nanoTime() - peekNanos >= 0) {
            peek(connection);
        }
        for (Attempt attempt : List.copyOf(unstored)) {
            if (attempt.outcome().result() != Attempt.Result.RETURNED) {
                attempt.storeUnlessReturned(connection);
                unstored.remove(attempt);
                leases.release(attempt);
            }
        }
        long nowNanos = System.nanoTime();
        for (Lane lane : admitted(nowNanos)) {
            if (placesOf(lane) > 0 && lane.nanosUntilReady(nowNanos) <= 0) {
                claim(connection, lane);
            }
        }
        parts.outcomes().finish(connection, returned());
        forgetReturned();
        return true;
    }

    private void peek(Connection connection) throws SQLException {
        peekNanos = System.nanoTime() + peekPauseNanos;
        peekPauseNanos = Math.min(2 * peekPauseNanos, PEEK_NANOS);
        Claims.Peek peek = parts.claims().peek(connection, List.copyOf(lanes.keySet()));
        Iterator<Long> due = peek.dueMillis().iterator();
        lanes.values().forEach(its -> its.forEach(lane -> lane.saw(due.next(), peek.nowMillis(), System.nanoTime())));
        if (peek.needsHousekeeping()) {
            leases.tidy();
        }
    }

    private void claim(Connection connection, Lane lane) throws SQLException {
        long sentNanos = System.nanoTime();
        Claims.Claimed claimed = parts.claims().claim(connection, lane.wanted(placesOf(lane)), returned());
        forgetReturned();
        gatherNanos = Math.min(System.nanoTime() - sentNanos, GATHER_NANOS_MAX);
        lane.claimed(claimed, sentNanos);
        for (Claim claim : claimed.claims()) {
            Attempt attempt = new Attempt(parts, lane, claim, sentNanos, _ -> {}, this::end);
            running.add(attempt);
            leases.hold(attempt);
            if (isStopping) {
                end(attempt);
            } else {
                attempt.start();
            }
        }
    }

    private void end(Attempt attempt) {
        ended.add(attempt);
        news.release();
    }

    private List<Claim> returned() {
        return unstored.stream().map(attempt -> attempt.claim).toList();
    }

    private void forgetReturned() {
        unstored.forEach(leases::release);
        unstored.clear();
    }
}
