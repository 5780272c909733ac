package io.mandate.spring.boot;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextStartedEvent;

/**
 * The application's candidates: one for each election that an annotation or a property names. They begin in the last
 * phase of the lifecycle, and so hand over first: before the web server, listeners and pools stop. They campaign again
 * when the context is started again. Thread-safe.
 */
public final class ApplicationCandidates implements SmartLifecycle, ApplicationListener<ContextStartedEvent> {
    private final Elections elections;
    private final String defaultElection;
    private final Duration stopTimeout;
    private final boolean enabled;
    private final ApplicationEventPublisher events;
    private final Map<String, ApplicationCandidate> candidates = new ConcurrentSkipListMap<>();
    private final Set<String> lockNames = new ConcurrentSkipListSet<>();

    /** Completes at the stop; null while it does not run. */
    private volatile @Nullable CompletableFuture<Boolean> running;

    /**
     * Made by the auto-configuration.
     *
     * @param defaultElection empty for none
     * @param stopTimeout how long a stop waits for work that ignores its interruption
     */
    public ApplicationCandidates(
            Elections elections, String defaultElection, Duration stopTimeout, ApplicationEventPublisher events) {
        this(elections, defaultElection, stopTimeout, events, true);
    }

    /** As the other constructor; unless they are enabled, the candidates never campaign. */
    public ApplicationCandidates(
            Elections elections,
            String defaultElection,
            Duration stopTimeout,
            ApplicationEventPublisher events,
            boolean enabled) {
        this.enabled = enabled;
        this.stopTimeout = stopTimeout;
        this.elections = elections;
        this.defaultElection = defaultElection;
        this.events = events;
        if (!defaultElection.isEmpty()) {
            in(defaultElection);
        }
    }

    /** All candidates, in the order of their elections' names. */
    public List<ApplicationCandidate> all() {
        return List.copyOf(candidates.values());
    }

    /** The names of the locks of {@link WithLock}, without their keys, in their order. */
    public List<String> lockNames() {
        return List.copyOf(lockNames);
    }

    void addLock(String name) {
        lockNames.add(name);
    }

    /**
     * The candidate in an election; the application campaigns in it from now on.
     *
     * @param election empty for the default one
     */
    public ApplicationCandidate in(String election) {
        String name = election.isEmpty() ? defaultElection : election;
        if (name.isEmpty()) {
            throw new MandateConfigurationException(
                    "The default election has no name.",
                    "Set spring.application.name or mandate.election, the same for all instances.");
        }
        ApplicationCandidate known = candidates.get(name);
        return known == null ? add(name) : known;
    }

    private synchronized ApplicationCandidate add(String name) {
        return candidates.computeIfAbsent(name, first -> {
            ApplicationCandidate added = new ApplicationCandidate(name, events);
            if (isRunning()) {
                added.start(elections);
            }
            return added;
        });
    }

    @Override
    public synchronized void start() {
        if (isRunning() || !enabled) {
            return;
        }
        try {
            all().forEach(candidate -> candidate.start(elections));
        } catch (RuntimeException refused) {
            leave();
            throw refused;
        }
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        running = stopped;
        if (all().stream().anyMatch(ApplicationCandidate::hasWork)) {
            // An application without a web server must not end while it waits to lead.
            Thread keepAlive = new Thread(stopped::join, "mandate-keep-alive");
            keepAlive.setDaemon(false);
            keepAlive.start();
        }
    }

    @Override
    public void onApplicationEvent(ContextStartedEvent event) {
        all().forEach(ApplicationCandidate::stopBeansOfNoTerm);
    }

    /** Waits, so that other beans of this phase stop later. */
    @Override
    public void stop() {
        leave().join();
    }

    private synchronized CompletableFuture<Void> leave() {
        CompletableFuture<Boolean> stopped = running;
        running = null;
        CompletableFuture<Void> left = CompletableFuture.allOf(
                        all().stream().map(ApplicationCandidate::stop).toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, stopTimeout.toMillis(), TimeUnit.MILLISECONDS);
        return stopped == null ? left : left.thenRun(() -> stopped.complete(true));
    }

    @Override
    public boolean isRunning() {
        return running != null;
    }
}
