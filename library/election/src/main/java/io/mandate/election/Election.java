package io.mandate.election;

import io.mandate.election.internal.candidate.ElectionDriver;
import io.mandate.election.internal.candidate.ElectionSettings;
import io.mandate.election.internal.candidate.WorkCampaign;
import io.mandate.election.internal.job.Schedules;
import io.mandate.election.store.LeaseStore;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One candidate of an election: a name in a store that at most one candidate leads at a time.
 *
 * <pre>{@code
 * try (Election election = Election.on(store).name("billing").ttl(Duration.ofSeconds(2)).candidate("host-7").join()) {
 *     election.runWhileLeading(term -> {
 *         term.requireValid(Duration.ofMillis(50));
 *         guard.once(term, "invoice-2026-11", connection -> ...);
 *     });
 * }
 * }</pre>
 *
 * <p>A candidate ends its term by its own clock, before the store does. A paused process does not check its clock:
 * {@linkplain io.mandate.election.guard guards} refuse what it writes when it wakes.
 *
 * <p>All elections of a process on one store and with one TTL share a lease and the thread that renews it, and nothing
 * else. A candidate that loses its term campaigns again by itself until its work is done. Thread-safe.
 */
public final class Election extends ElectionForwards implements AutoCloseable {
    private final ElectionDriver driver;
    private final Schedules schedules;

    Election(ElectionSettings settings, boolean hasListener) {
        this.driver = ElectionDriver.open(settings);
        this.schedules = Schedules.of(driver);
        if (hasListener) {
            driver.expectCampaign();
        }
    }

    /** Describes a candidate for an election in a store. */
    public static ElectionBuilder on(LeaseStore store) {
        return new ElectionBuilder(store);
    }

    /** The name of the election. */
    public String name() {
        return driver.options().name();
    }

    /** The name of this candidate. */
    public String candidate() {
        return driver.options().candidate();
    }

    /**
     * Waits to lead, runs the work on a thread of its own, releases the election, and returns the result. If the term
     * ends early, the work is interrupted and runs again in the next term, until it returns within one.
     *
     * @throws InterruptedException if the calling thread was interrupted: the work has been interrupted too, and has
     *     returned
     * @throws CandidateClosedException if the candidate resigned, or it or its store was closed, before the work was
     *     done
     * @throws WorkFailedException if the work failed within its term; the cause is the exception of the work
     * @throws IllegalStateException if this candidate campaigns already, or is closed
     */
    public <T extends @Nullable Object> T whileLeading(TermWork<T> work) throws InterruptedException {
        WorkCampaign<T> campaign = driver.work(Objects.requireNonNull(work, "work"));
        try {
            return campaign.result().get();
        } catch (InterruptedException interrupted) {
            campaign.abandon();
            campaign.left().join();
            throw interrupted;
        } catch (CancellationException left) {
            throw new CandidateClosedException(
                    "candidate " + candidate() + " left election " + name()
                            + " before its work was done: it resigned, or it or its store was closed",
                    left);
        } catch (ExecutionException failed) {
            throw new WorkFailedException(name(), Objects.requireNonNull(failed.getCause()));
        }
    }

    /** As {@link #whileLeading}, for work without a result. */
    @Override
    public void runWhileLeading(TermAction work) throws InterruptedException {
        whileLeading(withoutResult(work));
    }

    /**
     * As {@link #whileLeading}, without waiting: the future completes when the election has been released. It fails
     * with the exception of the work, or with a {@link CancellationException} if the candidate resigned, or it or its
     * store was closed, before the work was done. Cancelling it interrupts the work.
     */
    public <T extends @Nullable Object> CompletableFuture<T> whileLeadingAsync(TermWork<T> work) {
        return driver.work(Objects.requireNonNull(work, "work")).result();
    }

    /** As {@link #whileLeadingAsync}, for work without a result. */
    @Override
    public CompletableFuture<@Nullable Void> runWhileLeadingAsync(TermAction work) {
        return whileLeadingAsync(withoutResult(work));
    }

    @SuppressWarnings("NullAway") // It does not know that this type argument is nullable.
    private static TermWork<@Nullable Void> withoutResult(TermAction work) {
        Objects.requireNonNull(work, "work");
        return term -> {
            work.run(term);
            return null;
        };
    }

    /**
     * Campaigns for a term that the caller holds, without a thread, until it closes the {@link Leadership}.
     *
     * <p>The campaign ends when the future is cancelled or completed by the caller, for instance by {@code orTimeout}.
     * It does not end when {@code get} with a timeout gives up: cancel the future, resign or close then. If the term
     * begins at that moment, and its {@link Leadership} was not taken out of the future, the term is released.
     *
     * @return fails with a {@link CancellationException} if the candidate resigned, or it or its store was closed,
     *     before it led
     * @throws IllegalStateException if this candidate campaigns already, or if it or its store is closed
     */
    public CompletableFuture<Leadership> lead() {
        return driver.hold(true, Leadership::new).result();
    }

    /**
     * As {@link #lead}, but gives up, failing with a {@link CancellationException}, instead of waiting behind other
     * candidates.
     */
    public CompletableFuture<Leadership> leadIfFree() {
        return driver.hold(false, Leadership::new).result();
    }

    /**
     * Describes work that runs by the clock whenever this candidate leads, as in
     * {@code election.schedule(Schedule.cron("0 3 * * *", zone)).start(work)}. The candidate campaigns until the
     * schedule is closed, also after {@link #resign}, which puts it behind the other candidates. If the leader does not
     * have a job that is due, a candidate that has it asks for a turn, and the leader hands over when none of its runs
     * is under way.
     */
    public ScheduleBuilder schedule(Schedule schedule) {
        return new ScheduleBuilder(schedules, schedule);
    }

    /** Shows and steers the jobs of this election, for all its candidates. Also works after {@link #close}. */
    public Jobs jobs() {
        return new Jobs(schedules.admin());
    }

    /**
     * Campaigns until this candidate is closed, also after {@link #resign}, and runs the work once in each term, on a
     * thread of its own and beside the {@linkplain #schedule schedules}. Returns at once, and keeps the JVM alive as a
     * schedule does. The term goes on when the work returns. Work that lasts should return at
     * {@link Term#resignRequested}, because the release waits for it; it is interrupted when the term is over. If it
     * fails, that is logged, and the candidate resigns a second later.
     *
     * @throws IllegalStateException if this candidate is closed, has such work already, or campaigns for other work
     *     than schedules
     */
    public void runInEveryTerm(TermAction work) {
        schedules.runInEveryTerm(Objects.requireNonNull(work, "work"));
    }

    /**
     * Asks running work to finish ({@link Term#resignRequested}), interrupts it after the drain timeout, and leaves the
     * election when it has returned. The next candidate then leads at once. A term whose {@link Leadership} was not
     * taken out of the future of {@link #lead} is released at once. The candidate can campaign again later.
     *
     * @return completes when the candidate has left. The work itself may call this, but must not wait for the future:
     *     {@code get} and {@code join} fail there with an {@link IllegalStateException}
     */
    public CompletableFuture<Void> resign() {
        return driver.resign();
    }

    /**
     * The present leader, by a linearizable read; empty if there is none. Also answers after {@link #close}. On a store
     * without leases, a leader that has missed its renewals is observed first, which takes up to its TTL.
     */
    public CompletableFuture<Optional<Leader>> leader() {
        return driver.leader();
    }

    /**
     * The names of the candidates, the leader first and the others in the order in which they will lead; at most
     * {@value LeaseStore#LIST_MAX}. Also answers after {@link #close}. Waits as {@link #leader} does; the lease of a
     * candidate that died while it waited lasts five TTLs.
     */
    public CompletableFuture<List<String>> candidates() {
        return driver.candidates();
    }

    /**
     * Reports the leader to the observer, now and whenever it changes, until the observation or this candidate is
     * closed. Calls come one at a time, on worker threads.
     *
     * @throws IllegalStateException if this candidate is closed
     */
    public LeaderObservation observe(Consumer<Optional<Leader>> observer) {
        return new LeaderObservation(driver.observe(Objects.requireNonNull(observer, "observer")));
    }

    /** The last terms of this election, of all candidates, the latest first. Also answers after {@link #close}. */
    public CompletableFuture<List<TermRecord>> history() {
        return driver.history();
    }

    /** The state of this candidate, for health checks: not to act upon. */
    public ElectionHealth health() {
        return driver.health();
    }

    /** As {@link #close}, without waiting. The work itself may call it, but must not wait for the future. */
    public CompletableFuture<Void> closeAsync() {
        return driver.closeAsync();
    }

    /**
     * Leaves the election as {@link #resign} does, and waits for running work to return, however long that takes. A
     * {@link Leadership} that its holder does not close within the drain timeout is ended. Then waits until the history
     * is written, a second at most. The last candidate to close gives the lease back. Harmless when repeated.
     *
     * @throws IllegalStateException if this candidate's own work calls it, which would wait for itself; nothing is
     *     closed then
     */
    @Override
    public void close() {
        driver.requireOtherThread("close()");
        closeAsync().join();
    }
}
