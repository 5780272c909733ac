package io.mandate.spring.boot.test;

import io.mandate.election.ElectionHealth;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidate;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidates;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;

/**
 * Stops the candidates of idle application contexts in Spring's test context cache. Otherwise an idle context could
 * write to a shared database with a larger token, and guards would refuse the context under test.
 *
 * <p>Each context has one such bean. When a test uses a context, other contexts with the same election stop their
 * candidates, unless one of their own tests is running. A context that is used again campaigns again, and so gets the
 * largest token. Thread-safe.
 */
final class CachedContext implements SmartLifecycle {
    /** The contexts that have started. This list is also the lock that guards the fields of every instance. */
    private static final List<CachedContext> STARTED = new ArrayList<>();

    private final Supplier<ApplicationCandidates> provider;
    private @Nullable ApplicationCandidates candidates;
    private int testsUnderWay;

    /**
     * The elections that this context led when another context stopped it; null unless it is stopped for that reason.
     */
    private @Nullable List<String> led;

    /**
     * Creates the bean.
     *
     * @param candidates supplies the candidates lazily; if they were a dependency, Spring would start them first
     */
    CachedContext(Supplier<ApplicationCandidates> candidates) {
        this.provider = candidates;
    }

    void testsChanged(int by) {
        synchronized (STARTED) {
            testsUnderWay += by;
        }
    }

    /**
     * Stops the candidates of idle contexts that share an election with this one. If this context was stopped in that
     * way, restarts its candidates and returns the elections that it led before; otherwise returns none.
     */
    List<String> use() {
        synchronized (STARTED) {
            if (candidates == null) {
                return List.of();
            }
            STARTED.stream()
                    .filter(other -> other != this && !Collections.disjoint(other.elections(), elections()))
                    .forEach(CachedContext::giveWay);
            List<String> again = led;
            led = null;
            if (again == null) {
                return List.of();
            }
            candidates.start();
            return again;
        }
    }

    private List<String> elections() {
        return candidates == null
                ? List.of()
                : candidates.all().stream().map(ApplicationCandidate::name).toList();
    }

    private void giveWay() {
        if (testsUnderWay == 0 && candidates != null && candidates.isRunning()) {
            led = candidates.all().stream()
                    .filter(candidate -> candidate
                            .election()
                            .filter(election -> election.health().state() == ElectionHealth.State.LEADING)
                            .isPresent())
                    .map(ApplicationCandidate::name)
                    .toList();
            candidates.stop();
        }
    }

    @Override
    public void start() {
        ApplicationCandidates own = provider.get();
        synchronized (STARTED) {
            candidates = own;
            led = null;
            STARTED.add(this);
            use();
        }
    }

    @Override
    public void stop() {
        synchronized (STARTED) {
            STARTED.remove(this);
            candidates = null;
        }
    }

    @Override
    public boolean isRunning() {
        synchronized (STARTED) {
            return candidates != null;
        }
    }

    /** Starts this bean before the candidates, and before a move to another store. */
    @Override
    public int getPhase() {
        return DEFAULT_PHASE - 2;
    }
}
