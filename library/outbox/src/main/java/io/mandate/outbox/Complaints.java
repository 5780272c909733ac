package io.mandate.outbox;

import io.mandate.election.internal.jobs.rules.FailureText;
import io.mandate.election.spi.retry.LogText;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/** Logs each trouble that comes back with every poll at most once a minute. Thread-safe. */
final class Complaints {
    private static final Logger LOG = Parts.LOG;

    private final Map<String, Long> loggedNanos = new ConcurrentHashMap<>();

    void ofTable(Throwable failure) {
        if (isDue("table")) {
            LOG.warn("outbox-table-unusable cause=\"{}\"", LogText.escaped(FailureText.of(failure)));
        }
    }

    void ofEviction(SQLException failure) {
        if (isDue("eviction")) {
            LOG.warn("outbox-completion-not-ended cause=\"{}\"", LogText.escaped(FailureText.of(failure)));
        }
    }

    /** Names only the exception's class, because a parser quotes the payload. */
    void ofPayload(Attempt attempt, Throwable failure) {
        String handler = attempt.lane.handler.name();
        if (isDue("/" + handler)) {
            String cause = failure instanceof NoSuchFieldException
                    ? "it has a field that this version lacks"
                    : failure.getClass().getName();
            LOG.warn(
                    "outbox-message-unreadable handler={} message={} cause=\"{}\"", handler, attempt.claim.id(), cause);
        }
    }

    private boolean isDue(String trouble) {
        Long nowNanos = System.nanoTime();
        return nowNanos.equals(loggedNanos.merge(
                trouble, nowNanos, (last, now) -> now - last < TimeUnit.MINUTES.toNanos(1) ? last : now));
    }
}
