package io.mandate.election;

import io.mandate.election.internal.elections.candidate.ElectionDriver;
import io.mandate.election.internal.elections.candidate.ElectionSettings;
import io.mandate.election.internal.elections.candidate.WorkCampaign;
import io.mandate.election.internal.elections.runtime.ElectionAccess;
import io.mandate.election.internal.jobs.driver.Schedules;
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
 * One candidate in an election. An election is a name in a store that at most one candidate leads at a time.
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
 * <p>A candidate ends its term by its own clock, before the TTL of its lease expires in the store. A paused process
 * cannot check its clock, so pass the {@link Term} to a {@linkplain io.mandate.election.guard guard}, which refuses the
 * writes of a leader that has been replaced.
 *
 * <p>A new candidate does not campaign until it is given work: call {@link #whileLeading}, {@link #runWhileLeading},
 * {@link #runInEveryTerm}, {@link #schedule} or {@link #lead}. If a candidate loses its term before its work is done,
 * it campaigns again automatically.
 *
 * <p>Candidates of one {@link ElectionRuntime} that have the same store and lease settings share a lease and the thread
 * that renews it. They are otherwise independent. This class is thread-safe.
 *
 * @apiNote For applications.
 */
public final class Election implements AutoCloseable {
    static {
        ElectionAccess.install(election -> election.schedules.drivers());
    }

    private final ElectionDriver driver;
    private final Schedules schedules;

    Election(ElectionSettings settings, boolean hasListener) {
        this.driver = ElectionDriver.open(settings);
        this.schedules = Schedules.of(driver);
        if (hasListener) {
            driver.expectCampaign();
        }
    }

    /** Returns a builder for a candidate or a lock in the given store. */
    public static ElectionBuilder on(LeaseStore store) {
        return new ElectionBuilder(store);
    }

    /** Returns the name of the election. */
    public String name() {
        return driver.options().name();
    }

    /** Returns the name of this candidate. */
    public String candidate() {
        return driver.options().candidate();
    }

    /**
     * Waits until this candidate leads, runs the work on a separate thread, releases the election, and returns the
     * result of the work.
     *
     * <p>If the term ends before the work returns, the work is interrupted and runs again in the next term of this
     * candidate, until it returns within a term. Work that throws a {@link TermEndedException} also runs again. The
     * work must therefore be safe to repeat.
     *
     * @throws InterruptedException if the calling thread was interrupted; the work has then been interrupted too, and
     *     has returned
     * @throws CandidateClosedException if the candidate resigned, or the candidate or its store was closed, before the
     *     work was done
     * @throws WorkFailedException if the work failed within its term; the cause is the exception of the work
     * @throws IllegalStateException if this candidate is already campaigning, or if the candidate or its store is
     *     closed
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

    /**
     * Waits until this candidate leads, runs work that has no result, and releases the election. The work is repeated,
     * and exceptions are thrown, as in {@link #whileLeading}.
     */
    public void runWhileLeading(TermAction work) throws InterruptedException {
        whileLeading(withoutResult(work));
    }

    /**
     * Starts to campaign without blocking, and runs the work as {@link #whileLeading} does when this candidate leads.
     *
     * <p>The returned future completes with the result of the work after the election has been released. The future
     * fails with the exception of the work, or with a {@link CancellationException} if the candidate resigned, or the
     * candidate or its store was closed, before the work was done. Cancelling the future interrupts the work.
     *
     * @throws IllegalStateException if this candidate is already campaigning, or if the candidate or its store is
     *     closed
     */
    public <T extends @Nullable Object> CompletableFuture<T> whileLeadingAsync(TermWork<T> work) {
        return driver.work(Objects.requireNonNull(work, "work")).result();
    }

    /**
     * Starts to campaign without blocking, and runs work that has no result when this candidate leads. The returned
     * future behaves like the future of {@link #whileLeadingAsync}.
     */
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
     * Starts to campaign, and returns a future that completes when this candidate leads. The caller then holds the term
     * until it closes the {@link Leadership}; no work thread is started.
     *
     * <p>The campaign ends if the caller cancels or completes the future, for example by {@code orTimeout}. A timeout
     * of {@code get} does not end the campaign: cancel the future, resign or close the candidate in that case. If the
     * term begins at that very moment, and its {@link Leadership} was not taken out of the future, the term is
     * released.
     *
     * @return a future that fails with a {@link CancellationException} if the candidate resigned, or the candidate or
     *     its store was closed, before the candidate led
     * @throws IllegalStateException if this candidate is already campaigning, or if the candidate or its store is
     *     closed
     */
    public CompletableFuture<Leadership> lead() {
        return driver.hold(true, Leadership::new).result();
    }

    /**
     * Starts to campaign as {@link #lead} does, but gives up if another candidate is ahead in the queue. The returned
     * future then fails with a {@link CancellationException}.
     */
    public CompletableFuture<Leadership> leadIfFree() {
        return driver.hold(false, Leadership::new).result();
    }

    /**
     * Returns a builder for a job, which is work that runs by the clock whenever this candidate leads. For example:
     * {@code election.schedule(Schedule.cron("0 3 * * *", zone)).start(work)}.
     *
     * <p>The candidate campaigns until the schedule is closed; {@link #resign} only moves it to the end of the queue.
     * If a job is due that the leader does not have, a candidate that has the job requests a hand-over, and the leader
     * hands over when none of its runs is in progress.
     */
    public ScheduleBuilder schedule(Schedule schedule) {
        return new ScheduleBuilder(schedules, schedule);
    }

    /**
     * Returns an object that reads and controls the jobs of this election, on whichever candidate they run. The object
     * also works after {@link #close}.
     */
    public Jobs jobs() {
        return new Jobs(schedules.admin());
    }

    /**
     * Campaigns until this candidate is closed, and runs the work once in each term. This method returns at once. The
     * work runs on a separate thread, concurrently with the {@linkplain #schedule schedules}, and keeps the JVM alive
     * as a schedule does. After {@link #resign}, the candidate campaigns again.
     *
     * <p>The term continues when the work returns. Long-running work should return when {@link Term#resignRequested}
     * completes, because the election is released only after the work has returned. The work is interrupted when the
     * term ends. If the work throws, the failure is logged, and the candidate resigns a second later.
     *
     * @throws IllegalStateException if this candidate is closed, already has work for every term, or campaigns for work
     *     other than schedules
     */
    public void runInEveryTerm(TermAction work) {
        schedules.runInEveryTerm(Objects.requireNonNull(work, "work"));
    }

    /**
     * Leaves the election after running work has finished, without blocking the caller. The next candidate can then
     * lead at once, and this candidate can campaign again later.
     *
     * <p>The work is asked to finish through {@link Term#resignRequested}, and is interrupted after the drain timeout.
     * A term whose {@link Leadership} was not taken out of the future of {@link #lead} is released at once.
     *
     * <p>The work itself may call this method, but must not wait for the future: on the thread of the work, {@code get}
     * and {@code join} throw an {@link IllegalStateException}.
     *
     * @return a future that completes when the candidate has left the election
     */
    public CompletableFuture<Void> resign() {
        return driver.resign();
    }

    /**
     * Reads the current leader from the store, by a linearizable read. The result is empty if the election has no
     * leader. This method also works after {@link #close}.
     *
     * <p>On a store without native leases, a leader that has missed its renewals is observed first, which delays the
     * result by up to the TTL of that leader.
     */
    public CompletableFuture<Optional<Leader>> leader() {
        return driver.leader();
    }

    /**
     * Reads the names of up to {@value LeaseStore#LIST_MAX} candidates from the store: first the leader, then the other
     * candidates in the order in which they will lead. This method also works after {@link #close}.
     *
     * <p>A dead candidate delays the result as described for {@link #leader}. The lease of a candidate that died while
     * it waited lasts up to five TTLs.
     */
    public CompletableFuture<List<String>> candidates() {
        return driver.candidates();
    }

    /**
     * Registers an observer that is called with the current leader, and again whenever the leader changes. The argument
     * is empty while the election has no leader. Calls come one at a time, on worker threads, until the returned
     * observation or this candidate is closed.
     *
     * @throws IllegalStateException if this candidate is closed
     */
    public LeaderObservation observe(Consumer<Optional<Leader>> observer) {
        return new LeaderObservation(driver.observe(Objects.requireNonNull(observer, "observer")));
    }

    /**
     * Reads the most recent terms of this election from the store, newest first and of all candidates. This method also
     * works after {@link #close}.
     */
    public CompletableFuture<List<TermRecord>> history() {
        return driver.history();
    }

    /**
     * Returns the state of this candidate, for health checks. The state may be outdated at once, so do not use it to
     * decide whether to write.
     */
    public ElectionHealth health() {
        return driver.health();
    }

    /**
     * Starts to {@linkplain #close close} this candidate, and returns a future that completes when the candidate is
     * closed. The work itself may call this method, but must not wait for the future.
     */
    public CompletableFuture<Void> closeAsync() {
        return driver.closeAsync();
    }

    /**
     * Leaves the election as {@link #resign} does, and closes this candidate for good. This method waits until running
     * work has returned, however long that takes, and then up to a second until the history is written.
     *
     * <p>If the holder of a {@link Leadership} does not close it within the drain timeout, its term is ended. The
     * shared lease is revoked when its last candidate is closed. Further calls have no effect.
     *
     * @throws IllegalStateException if called by the work of this candidate, which would wait for itself; nothing is
     *     closed in that case
     */
    @Override
    public void close() {
        driver.requireOtherThread("close()");
        closeAsync().join();
    }
}
