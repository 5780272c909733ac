package io.mandate.outbox;

import io.mandate.election.internal.shared.ExceptionText;
import io.mandate.election.spi.retry.LogText;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Logs each trouble that comes back with every poll at most once a minute. Thread-safe. */
final class Complaints {
    private static final Logger LOG = Parts.LOG;

    private final Map<String, Long> loggedNanos = new ConcurrentHashMap<>();

    void ofTable(Throwable failure) {
        if (isDue("table")) {
            LOG.warn("outbox-table-unusable cause=\"{}\"", LogText.escaped(ExceptionText.of(failure)));
        }
    }

    void ofEviction(SQLException failure) {
        if (isDue("eviction")) {
            LOG.warn("outbox-completion-not-ended cause=\"{}\"", LogText.escaped(ExceptionText.of(failure)));
        }
    }

    void ofPayload(String handler, String id, @Nullable String cause) {
        if (isDue("/" + handler)) {
            LOG.warn("outbox-message-unreadable handler={} message={} cause=\"{}\"", handler, id, cause);
        }
    }

    private boolean isDue(String trouble) {
        Long nowNanos = System.nanoTime();
        return nowNanos.equals(loggedNanos.merge(
                trouble, nowNanos, (last, now) -> now - last < TimeUnit.MINUTES.toNanos(1) ? last : now));
    }
}
