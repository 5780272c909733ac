package io.mandate.spring.boot.test;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.Term;
import io.mandate.election.spi.StoredElections;
import io.mandate.election.store.LeaseStore;
import io.mandate.spring.boot.ApplicationCandidates;
import io.mandate.spring.boot.LeadershipGainedEvent;
import io.mandate.testkit.PausableStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;

/**
 * Lets a test decide whether the application leads. Methods that wait fail with an {@link AssertionError} after a
 * minute. Thread-safe.
 *
 * <pre>{@code
 * Term old = leadership.awaitLeading();
 * Term next = leadership.pauseLeader();
 * invoices.write(next, "2026-11");
 * assertThrows(StaleTokenException.class, () -> invoices.write(old, "2026-10"));
 * }</pre>
 */
public final class TestLeadership {
    private record Rival(Election election, CompletableFuture<Leadership> lead) {
        Term await() {
            eventually("another instance leads " + election.name(), lead::isDone);
            return lead.join().term();
        }

        void close() {
            lead.thenAccept(Leadership::release);
            election.close();
        }
    }

    private final LeaseStore store;
    private final PausableStore ofApplication;
    private final ApplicationCandidates candidates;
    private final CachedContext context;
    private final Map<String, Term> terms = new ConcurrentHashMap<>();
    private final List<Rival> rivals = new ArrayList<>();

    TestLeadership(
            LeaseStore store, PausableStore ofApplication, ApplicationCandidates candidates, CachedContext context) {
        this.store = store;
        this.ofApplication = ofApplication;
        this.candidates = candidates;
        this.context = context;
    }

    CachedContext context() {
        return context;
    }

    /** Stops the candidates of other contexts, and waits until this one leads what it led before it was stopped. */
    void takeOver() {
        context.use().forEach(this::awaitTerm);
    }

    @EventListener
    void gained(LeadershipGainedEvent event) {
        terms.put(event.term().election(), event.term());
    }

    /** As {@link #awaitLeading(String)}, in the default election. */
    public Term awaitLeading() {
        return awaitLeading("");
    }

    /** Waits until the application leads and its beans have started, and returns its term. */
    public Term awaitLeading(String election) {
        takeOver();
        return awaitTerm(candidates.in(election).name());
    }

    private Term awaitTerm(String name) {
        return eventually(
                        "the application leads " + name,
                        () -> Optional.ofNullable(terms.get(name))
                                .filter(term -> leaseOf(term).isPresent()),
                        Optional::isPresent)
                .orElseThrow();
    }

    private Optional<Long> leaseOf(Term term) {
        return store.list(term.election() + "/", LeaseStore.LIST_MAX).toCompletableFuture().join().stream()
                .filter(key -> key.creation() == StoredElections.creationOf(term)
                        && !term.remaining().isZero())
                .map(key -> key.leaseId())
                .findAny();
    }

    /** As {@link #pauseLeader(String)}, in the default election. */
    public Term pauseLeader() {
        return pauseLeader("");
    }

    /**
     * Does what a long pause does, at once: the application's lease ends in the store, and another instance leads. The
     * application hears nothing of it, and goes on as the leader until its deadline. That affects all its elections.
     *
     * @return the term of the other instance
     */
    public synchronized Term pauseLeader(String election) {
        Term paused = awaitLeading(election);
        ofApplication.pause();
        leaseOf(paused)
                .ifPresent(lease -> store.revoke(lease).toCompletableFuture().join());
        return rival(paused.election()).await();
    }

    /** As {@link #handOver(String)}, in the default election. */
    public Term handOver() {
        return handOver("");
    }

    /** Makes the application a follower, in order, and returns the term of the other instance. */
    public synchronized Term handOver(String election) {
        Rival rival = rival(awaitLeading(election).election());
        eventually(
                "another instance campaigns",
                () -> rival.election.candidates().join().contains(rival.election.candidate()));
        candidates.in(election).releaseFromTransactions();
        candidates.in(election).election().ifPresent(Election::resign);
        return rival.await();
    }

    private Rival rival(String name) {
        Election election = Election.on(store)
                .name(name)
                .candidate("another-instance")
                .shutdownHook(false)
                .join();
        Rival rival = new Rival(election, election.lead());
        rivals.add(rival);
        return rival;
    }

    /** Ends the pause, and the other instances leave. The application will lead again, in a new term. */
    @EventListener(ContextClosedEvent.class)
    public synchronized void resume() {
        ofApplication.resume();
        rivals.forEach(Rival::close);
        rivals.clear();
    }
}
