package io.mandate.server.meter;

import static java.util.Objects.requireNonNull;

import java.net.SocketAddress;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the requests and connections that a node refuses for its own protection, by kind. At most one refusal of each
 * kind is logged a minute. Thread-safe.
 */
public final class Refusals {
    private static final Logger LOG = LoggerFactory.getLogger(Refusals.class);
    private static final long LINE_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The label {@code reason} of the metric, in lower case. */
    public enum Kind {
        TOO_MANY_CONNECTIONS,
        WRONG_PROTOCOL,
        HANDSHAKE_FAILED,
        TOO_SLOW,
        TOO_LARGE,
        MALFORMED,
        RAPID_RESET,
        FOREIGN_ORIGIN,
        WRONG_PASSWORD,
        LOGIN_THROTTLED,
        NO_MEMORY,
        NO_SPACE,
        TOO_MANY_REQUESTS
    }

    private record Counter(String reason, LongAdder total, AtomicLong nextLineNanos) {}

    private final Map<Kind, Counter> counters = new EnumMap<>(Kind.class);

    /** Adds the counters to the metrics. */
    public Refusals(TextMetrics metrics) {
        for (Kind kind : Kind.values()) {
            Counter counter = new Counter(
                    kind.name().toLowerCase(Locale.ROOT), new LongAdder(), new AtomicLong(System.nanoTime()));
            counters.put(kind, counter);
            metrics.counter(
                    "mandate_client_refusals_total",
                    "Connections and requests that the node has refused for its protection.",
                    Labels.of("reason", counter.reason),
                    counter.total::doubleValue);
        }
    }

    /**
     * Counts the failure of a call if a limit has caused it. Every transport reports every failure here, so no service
     * can refuse in silence. The texts tell the limits apart, as they do for etcd's clients.
     *
     * @param isExhausted whether the code is RESOURCE_EXHAUSTED
     */
    public void addIfOverLimit(boolean isExhausted, @Nullable String description, @Nullable SocketAddress from) {
        Kind kind = kindOf(isExhausted, String.valueOf(description));
        if (kind != null) {
            add(kind, from, description);
        }
    }

    private static @Nullable Kind kindOf(boolean isExhausted, String text) {
        if (text.startsWith("etcdserver: too many requests") || text.contains("consoles are open")) {
            return Kind.TOO_MANY_REQUESTS;
        }
        if (text.endsWith("database space exceeded")) {
            return Kind.NO_SPACE;
        }
        if (text.contains("bytes of this node's memory") || text.contains("the read of the data was given up")) {
            return Kind.NO_MEMORY;
        }
        if (text.contains("failed logins")) {
            return null; // is counted with the user's name
        }
        return isExhausted || text.endsWith("request is too large") || text.contains("answer is too large")
                ? Kind.TOO_LARGE
                : null;
    }

    /** Counts a refusal; {@code detail} may contain what the client has sent. */
    public void add(Kind kind, @Nullable SocketAddress from, @Nullable String detail) {
        Counter counter = requireNonNull(counters.get(kind));
        counter.total.increment();
        long dueNanos = counter.nextLineNanos.get();
        long nowNanos = System.nanoTime();
        if (nowNanos - dueNanos >= 0 && counter.nextLineNanos.compareAndSet(dueNanos, nowNanos + LINE_INTERVAL_NANOS)) {
            LOG.warn(
                    "client-refused reason={} from={} detail={} total={}",
                    counter.reason,
                    from,
                    Quoted.of(detail),
                    counter.total.sum());
        }
    }
}
