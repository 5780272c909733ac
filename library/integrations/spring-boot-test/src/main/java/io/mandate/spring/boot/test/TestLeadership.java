package io.mandate.spring.boot.test;

import static io.mandate.testkit.Eventually.eventually;

import io.mandate.election.Election;
import io.mandate.election.Leadership;
import io.mandate.election.Term;
import io.mandate.election.spi.StoredElections;
import io.mandate.election.store.LeaseStore;
import io.mandate.spring.boot.LeadershipGainedEvent;
import io.mandate.spring.boot.internal.candidates.ApplicationCandidates;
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
 * A bean with which a test controls whether the application is the leader. {@link AutoConfigureMandate} adds it to the
 * context.
 *
 * <pre>{@code
 * Term old = leadership.awaitLeading();
 * Term next = leadership.pauseLeader();
 * invoices.write(next, "2026-11");
 * assertThrows(StaleTokenException.class, () -> invoices.write(old, "2026-10"));
 * }</pre>
 *
 * <p>Methods that wait throw an {@link AssertionError} after one minute. This class is thread-safe.
 *
 * @apiNote For applications with jobs.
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

    /**
     * Stops the candidates of idle contexts, and waits until this context again leads the elections that it led before
     * it was stopped.
     */
    void takeOver() {
        context.use().forEach(this::awaitTerm);
    }

    @EventListener
    void gained(LeadershipGainedEvent event) {
        terms.put(event.term().election(), event.term());
    }

    /** Calls {@link #awaitLeading(String)} for the default election. */
    public Term awaitLeading() {
        return awaitLeading("");
    }

    /** Waits until the application leads the election and its leader-only beans have started, and returns its term. */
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

    /** Calls {@link #pauseLeader(String)} for the default election. */
    public Term pauseLeader() {
        return pauseLeader("");
    }

    /**
     * Simulates a long pause of the application, without waiting for the TTL. Revokes the application's lease in the
     * store, and makes a simulated other instance the leader.
     *
     * <p>The application is not notified, and acts as the leader until its own deadline. The pause cuts the application
     * off from the store, so it affects all of the application's elections until {@link #resume} is called.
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

    /** Calls {@link #handOver(String)} for the default election. */
    public Term handOver() {
        return handOver("");
    }

    /**
     * Makes the application hand the election over to a simulated other instance, and waits until that instance leads.
     * The application drains its work as in a normal hand-over, and becomes a follower.
     *
     * @return the term of the other instance
     */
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

    /**
     * Ends the pause and closes the simulated other instances, so that the application leads again in a new term. Does
     * not wait for that term. This method is called automatically after each test.
     */
    @EventListener(ContextClosedEvent.class)
    public synchronized void resume() {
        ofApplication.resume();
        rivals.forEach(Rival::close);
        rivals.clear();
    }
}
