package io.mandate.spring.boot.internal.candidates;

import io.mandate.election.Election;
import io.mandate.election.store.LeaseStore;
import io.mandate.spring.boot.Elections;
import io.mandate.spring.boot.MandateConfigurationException;
import io.mandate.spring.boot.WithLock;
import io.mandate.spring.boot.internal.jobs.JobDefinition;
import io.mandate.spring.boot.internal.jobs.JobGuard;
import io.mandate.spring.boot.internal.jobs.PartitionedJobs;
import io.mandate.spring.boot.internal.jobs.RenamedJobs;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextStartedEvent;

/**
 * The bean that holds the application's candidates, one for each election that an annotation or a property names.
 *
 * <p>The candidates start in the last phase of Spring's lifecycle. At shutdown they therefore hand over first, before
 * the web server, message listeners and connection pools stop. If a stopped context is started again, they campaign
 * again. This class is thread-safe.
 */
public final class ApplicationCandidates implements SmartLifecycle, ApplicationListener<ContextStartedEvent> {
    private final Elections elections;
    private final String defaultElection;
    private final Duration stopTimeout;
    private final boolean enabled;
    private final ApplicationEventPublisher events;
    private final Map<String, ApplicationCandidate> candidates = new ConcurrentSkipListMap<>();
    private final Set<String> lockNames = new ConcurrentSkipListSet<>();

    private volatile @Nullable LeaseStore store;
    private volatile Function<Election, CompletableFuture<Void>> close = Election::closeAsync;

    /** Completes when the candidates have stopped; null while they are not running. */
    private volatile @Nullable CompletableFuture<Boolean> running;

    /**
     * Creates the bean.
     *
     * @param defaultElection the name of the default election, or an empty string if there is none
     * @param stopTimeout how long {@link #stop()} waits for work that ignores interruption
     * @param enabled if false, the candidates never campaign
     */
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

    /** Returns all candidates, sorted by the names of their elections. */
    public List<ApplicationCandidate> all() {
        return List.copyOf(candidates.values());
    }

    /** Returns the sorted lock names of all {@link WithLock} annotations, without their keys. */
    public List<String> lockNames() {
        return List.copyOf(lockNames);
    }

    public void compareJobsWith(LeaseStore shared) {
        store = shared;
    }

    public void stopWith(TasksAtShutdown tasks) {
        close = election -> tasks.close(election, stopTimeout);
    }

    public void addLock(String name) {
        lockNames.add(name);
    }

    /**
     * Returns the application's candidate in an election, and creates the candidate if there is none. A new candidate
     * campaigns at once if the application is running, and otherwise when the application starts.
     *
     * @param election the name of the election, or an empty string for the default election
     * @throws MandateConfigurationException if the default election is requested but has no name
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
        Optional.ofNullable(store).ifPresent(this::compareJobs);
        try {
            all().forEach(candidate -> candidate.start(elections));
        } catch (RuntimeException refused) {
            leave();
            throw refused;
        }
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        running = stopped;
        if (all().stream().anyMatch(ApplicationCandidate::hasWork)) {
            // Keep the JVM alive: an application without a web server must not end while it waits to lead.
            Thread keepAlive = new Thread(stopped::join, "mandate-keep-alive");
            keepAlive.setDaemon(false);
            keepAlive.start();
        }
    }

    /**
     * Checks the declared jobs against the stored jobs. This precedes the start of any candidate, so that a refused
     * start does not disturb the running instances.
     */
    private void compareJobs(LeaseStore shared) {
        Map<String, List<JobDefinition>> declared = all().stream()
                .collect(Collectors.toMap(
                        ApplicationCandidate::name, each -> each.jobs().declared()));
        declared.forEach(
                (election, jobs) -> jobs.forEach(job -> requireOwner(job, shared, election, declared.keySet())));
        PartitionedJobs.requireCounts(shared, declared);
        RenamedJobs.lookFor(shared, declared);
    }

    /** Throws if an exactly-once job has committed earlier runs in another election than the one that it has now. */
    private static void requireOwner(JobDefinition job, LeaseStore store, String election, Set<String> joined) {
        try {
            if (job.guard() instanceof JobGuard.Transaction once) {
                once.owner().get().ifPresent(owner -> owner.requireAdmits(store, election, joined));
            }
        } catch (IllegalStateException refused) {
            throw JobDefinition.refused(job.origin(), refused);
        }
    }

    /**
     * Makes the candidate of an election hand over and join again, with the settings that {@link Elections} gives now.
     * The auto-configuration calls this method when the election has moved. It does not block, and has no effect unless
     * the candidates are running.
     */
    public synchronized void rejoin(String election) {
        ApplicationCandidate candidate = in(election);
        Optional<Election> left = candidate.election();
        if (isRunning()) {
            candidate.stop(Election::closeAsync).thenRun(() -> startAgain(candidate, left));
        }
    }

    private synchronized void startAgain(ApplicationCandidate candidate, Optional<Election> left) {
        if (isRunning() && candidate.election().equals(left)) {
            candidate.start(elections);
        }
    }

    @Override
    public void onApplicationEvent(ContextStartedEvent event) {
        all().forEach(ApplicationCandidate::stopBeansOfNoTerm);
    }

    /**
     * Hands over and leaves all elections. Blocks until that is done or the stop timeout has passed, so that the other
     * beans of this lifecycle phase stop afterwards. When the context closes, an election that waits only for tasks of
     * its jobs is left later, after Spring's executors have stopped.
     */
    @Override
    public void stop() {
        leave().join();
    }

    private synchronized CompletableFuture<Void> leave() {
        CompletableFuture<Boolean> stopped = running;
        running = null;
        CompletableFuture<Void> left = CompletableFuture.allOf(
                        all().stream().map(each -> each.stop(close)).toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, stopTimeout.toMillis(), TimeUnit.MILLISECONDS);
        return stopped == null ? left : left.thenRun(() -> stopped.complete(true));
    }

    @Override
    public boolean isRunning() {
        return running != null;
    }
}
