package io.mandate.outbox;

import io.mandate.outbox.internal.table.Reports;
import io.mandate.outbox.internal.table.State;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Shows an outbox's backlog and dead messages without their payloads, and retries or discards them. Methods block, and
 * throw an {@link OutboxException} if the database fails. This class is thread-safe.
 *
 * @apiNote For applications.
 */
public final class OutboxAdmin {
    private static final int DEAD_MAX = 200;

    /**
     * The messages of one handler, which need not exist on this instance. Counts end at 10,000 for each state.
     *
     * @param waiting the messages that are due, are being delivered, or wait for a retry
     * @param oldest for how long the oldest of them has been due
     */
    public record Backlog(String handler, int waiting, Duration oldest, int dead) {}

    /**
     * A message that has failed for good, or that the last instance to try could not read.
     *
     * @param id its idempotency key
     * @param keyMayBeForgotten whether its first call was about a day ago or more, so that a service may take a retry
     *     for a new call
     */
    public record DeadMessage(
            String id, String handler, int attempts, Instant died, String cause, boolean keyMayBeForgotten) {}

    private final Parts parts;
    private final Reports reports;

    OutboxAdmin(Parts parts) {
        this.parts = parts;
        this.reports = new Reports(parts.table());
    }

    /** Returns the backlog of each handler that has messages, by name. */
    public List<Backlog> backlog() {
        Map<String, Backlog> all = new TreeMap<>();
        for (Reports.Count each : parts.ask(reports::counts)) {
            Backlog part = each.state() == State.DEAD
                    ? new Backlog(each.handler(), 0, Duration.ZERO, each.count())
                    : new Backlog(each.handler(), each.count(), Duration.ofMillis(each.oldestMillis()), 0);
            all.merge(
                    each.handler(),
                    part,
                    (one, other) -> new Backlog(
                            one.handler,
                            one.waiting + other.waiting,
                            Collections.max(List.of(one.oldest, other.oldest)),
                            one.dead + other.dead));
        }
        return List.copyOf(all.values());
    }

    /** Returns the last 200 dead or unreadable messages, the latest first. */
    public List<DeadMessage> dead() {
        return parts.ask(connection -> reports.dead(connection, DEAD_MAX)).stream()
                .map(each -> new DeadMessage(
                        each.id(),
                        each.handler(),
                        each.attempts(),
                        Instant.ofEpochMilli(each.diedMillis()),
                        each.cause(),
                        Retries.isLate(each.ageMillis())))
                .sorted(Comparator.comparing(DeadMessage::died).reversed())
                .limit(DEAD_MAX)
                .toList();
    }

    /**
     * Delivers a dead message again, with its key.
     *
     * @param evenIfKeyIsForgotten whether the caller has checked that no earlier call has had an effect
     * @throws NoSuchElementException if no dead message has this id
     * @throws IllegalStateException if its {@linkplain DeadMessage#keyMayBeForgotten key may be forgotten}, and the
     *     caller has not accepted that
     */
    public void retry(String id, boolean evenIfKeyIsForgotten) {
        decide(id, (connection, dead) -> {
            boolean isLate = Retries.isLate(dead.ageMillis());
            if (isLate && !evenIfKeyIsForgotten) {
                throw new IllegalStateException("the first call of message " + id
                        + " was a day ago, so its service may have forgotten the key and would act"
                        + " twice: ask the service, and then confirm the retry");
            }
            return reports.retry(connection, id, isLate);
        });
        Parts.LOG.info("outbox-message-retried message={}", id);
    }

    /**
     * Deletes a dead message for good.
     *
     * @throws NoSuchElementException if no dead message has this id
     */
    public void discard(String id) {
        decide(id, (connection, _) -> reports.discard(connection, id));
        Parts.LOG.info("outbox-message-discarded message={}", id);
    }

    private interface Decision {
        boolean carryOut(Connection connection, Reports.Dead message) throws SQLException;
    }

    private void decide(String id, Decision decision) {
        boolean isDone = id.matches("[0-9a-f-]{36}")
                && parts.ask(connection -> {
                    Optional<Reports.Dead> dead = reports.dead(connection, id);
                    return dead.isPresent() && decision.carryOut(connection, dead.get());
                });
        if (!isDone) {
            throw new NoSuchElementException(
                    "no dead message has this id: it may have been retried or discarded already");
        }
    }
}
