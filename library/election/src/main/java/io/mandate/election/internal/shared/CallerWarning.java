package io.mandate.election.internal.shared;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.LoggerFactory;

/**
 * A warning about the application's code, which is logged once for each place in that code. This class is thread-safe.
 */
public final class CallerWarning {
    /** The limit of places that are remembered. Further places are not logged. */
    private static final int PLACES_MAX = 1_000;

    private final String logger;
    private final String event;
    private final String consequence;
    private final String remedy;

    private final Set<String> logged = ConcurrentHashMap.newKeySet();

    /** Creates a warning for the logger of a class. */
    public CallerWarning(Class<?> logger, String event, String consequence, String remedy) {
        this(logger.getName(), event, consequence, remedy);
    }

    /** Creates a warning for the logger with this name. */
    public CallerWarning(String logger, String event, String consequence, String remedy) {
        this.logger = logger;
        this.event = event;
        this.consequence = consequence;
        this.remedy = remedy;
    }

    /** Logs the warning for the {@linkplain Callers#inApplication application's method} on this thread's stack. */
    public void log() {
        log("method=" + Callers.inApplication());
    }

    /** Logs the warning for a place, which is given as {@code key=value}. */
    public void log(String place) {
        if (logged.size() < PLACES_MAX && logged.add(place)) {
            LoggerFactory.getLogger(logger)
                    .warn("{} {} consequence=\"{}\" remedy=\"{}\"", event, place, consequence, remedy);
        }
    }
}
