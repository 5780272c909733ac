package io.mandate.store.kubernetes;

import io.mandate.election.spi.retry.Backoff;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.Watch;
import io.mandate.store.support.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the Lease objects of all records of one kind (the part of their name before the slash) with a single
 * Kubernetes watch request. Callbacks run without a lock held. Thread-safe.
 *
 * <p>Each request lasts {@value #ANSWER_SECONDS} s, because some proxies close a connection that is silent for a
 * minute. The next request resumes at the last resource version, or after a failure starts with all existing objects.
 * Each failure also reports all watched records as changed, so they are in effect polled while the watch is broken.
 */
final class KindWatch {
    private static final Logger LOG = LoggerFactory.getLogger(KindWatch.class);
    private static final int ANSWER_SECONDS = 50;

    /**
     * A response that lasts this much longer than requested is assumed to have lost its connection without a TCP reset.
     */
    private static final int LATE_SECONDS_MAX = 5;

    /** The resource version that makes the server start a watch by reporting all existing objects. */
    private static final String BEGINNING = "0";

    private static final Backoff PAUSES = Backoff.between(Duration.ofMillis(100), Duration.ofMillis(3_200));

    private final ApiClient api;
    private final String objects;
    private final Map<String, List<Runnable>> callbacks = new HashMap<>();
    private String resourceVersion = BEGINNING;
    private boolean open;
    private int failures;

    /** @param objects the path of the objects, with a query that selects the kind */
    KindWatch(ApiClient api, String objects) {
        this.api = api;
        this.objects = objects;
    }

    Watch add(String object, Runnable changed) {
        synchronized (this) {
            callbacks.computeIfAbsent(object, name -> new ArrayList<>()).add(changed);
        }
        changed.run();
        open();
        return () -> remove(object, changed);
    }

    private synchronized void remove(String object, Runnable changed) {
        List<Runnable> present = callbacks.get(object);
        if (present != null && present.remove(changed) && present.isEmpty()) {
            callbacks.remove(object);
        }
    }

    private synchronized void open() {
        if (!open && !callbacks.isEmpty()) {
            open = true;
            String query = "&watch=true&allowWatchBookmarks=true&timeoutSeconds=" + ANSWER_SECONDS + "&resourceVersion="
                    + resourceVersion;
            api.stream(objects + query, Duration.ofSeconds(ANSWER_SECONDS + LATE_SECONDS_MAX), this::receive)
                    .whenComplete((end, failure) -> ended(failure));
        }
    }

    private void receive(String line) {
        Json event = Json.parse(line);
        Json metadata = event.get("object").get("metadata");
        if (event.text("type").equals("ERROR")) {
            throw new StoreException(api.name() + " has ended a watch: " + event.text("object", "message"));
        }
        changed(metadata.text("name"), metadata.text("resourceVersion")).forEach(Runnable::run);
    }

    private synchronized List<Runnable> changed(String object, String version) {
        resourceVersion = version;
        failures = 0;
        return List.copyOf(callbacks.getOrDefault(object, List.of()));
    }

    private void ended(@Nullable Throwable failure) {
        if (api.isClosed()) {
            return;
        }
        List<Runnable> unseen = new ArrayList<>();
        long pauseMillis;
        synchronized (this) {
            open = false;
            failures = failure == null ? 0 : failures + 1;
            if (failures > 0) {
                resourceVersion = BEGINNING;
                callbacks.values().forEach(unseen::addAll);
            }
            // Warn only at the second failure, because the first may just be the restart of one of several servers.
            if (failure != null && failures == 2) {
                Throwable cause = failure.getCause() == null ? failure : failure.getCause();
                LOG.warn(
                        "watch-failed store=\"{}\" cause=\"{}\"",
                        LogText.escaped(api.name()),
                        LogText.escaped(cause.getMessage()));
            }
            pauseMillis = PAUSES.bound(failures).toMillis();
        }
        unseen.forEach(Runnable::run);
        api.later(pauseMillis, this::open);
    }
}
