package io.mandate.election.internal.jobs.triggers;

import io.mandate.election.TermRecord;
import io.mandate.election.internal.elections.candidate.ElectionDriver;
import io.mandate.election.internal.elections.history.TermHistory;
import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a candidate has found a leader when it joined. One that has found none starts its triggered jobs as
 * a process without an election would. A leader that was dead already does not count, although its key has stayed until
 * its lease ended. Confined to the loop.
 */
public final class Arrival {
    /** How much longer than a TTL the wait for a dead leader can take. */
    private static final Duration EXPIRY_SLACK = Duration.ofMillis(1_500);

    /** How long a leader that has left in order may take to record the end of its term. */
    private static final long RECORDING_NANOS = 500_000_000;

    private static final int CLOSED_MAX = 1_000;

    private final ElectionDriver election;
    private final Scheduler loop;
    private final Instant joined;
    private final SequencedMap<String, Instant> closed = new LinkedHashMap<>();
    private @Nullable Moment waitsSince;
    private @Nullable Duration waited;
    private long firstToken;
    private @Nullable CompletableFuture<Boolean> wasAlone;
    private @Nullable CompletableFuture<Optional<TermRecord>> predecessor;

    public Arrival(ElectionDriver election) {
        this.election = election;
        this.loop = election.loop().scheduler();
        this.joined = loop.now().wallTime();
    }

    /** Notes that the application has closed a job. */
    public void closed(String job) {
        closed.putLast(job, loop.now().wallTime());
        if (closed.size() > CLOSED_MAX) {
            closed.pollFirstEntry();
        }
    }

    /** Returns since when a job that starts now was turned off here; {@link Instant#MAX} if it was not. */
    Instant offSince(String job) {
        return Objects.requireNonNullElse(closed.remove(job), Instant.MAX);
    }

    /** Notes that another candidate is ahead in the queue. */
    public void waits() {
        if (waitsSince == null) {
            waitsSince = loop.now();
        }
    }

    public void termBegan(long token) {
        predecessor = null;
        if (firstToken == 0) {
            firstToken = token;
            waited = waitsSince == null ? null : Duration.ofNanos(loop.now().nanosSince(waitsSince));
        }
    }

    /** Completes with whether the candidate has found no living leader. It must have had a term. */
    CompletableFuture<Boolean> wasAlone() {
        if (waited != null && waited.compareTo(election.ttl().plus(EXPIRY_SLACK)) > 0) {
            return CompletableFuture.completedFuture(false);
        } else if (wasAlone == null) {
            wasAlone = predecessorOf(firstToken)
                    .thenCompose(
                            term -> term.filter(open -> open.to().isEmpty()).isPresent()
                                    ? askAgain()
                                    : CompletableFuture.completedFuture(term))
                    .thenApply(term -> term.map(this::wasOverAtArrival).orElse(waited == null));
        }
        return wasAlone;
    }

    /**
     * Completes with the time until which the former leader has led without a job, as after a rollback. Its version may
     * have run the same work in another way. That is {@link Instant#MIN} if it has had the job.
     *
     * @param formerToken the term that has last had the job
     */
    CompletableFuture<Instant> ledWithoutJobUntil(long token, long formerToken, Instant taken) {
        if (predecessor == null) {
            predecessor = predecessorOf(token);
        }
        return predecessor.thenApply(term -> term.filter(later -> formerToken > 0 && later.token() > formerToken)
                .map(without -> without.to().orElse(taken))
                .orElse(Instant.MIN));
    }

    /** A leader can also leave between this candidate's start and its first look at the queue. */
    private boolean wasOverAtArrival(TermRecord term) {
        return term.to().map(end -> waited == null && !end.isAfter(joined)).orElse(true);
    }

    private CompletableFuture<Optional<TermRecord>> askAgain() {
        CompletableFuture<Boolean> later = new CompletableFuture<>();
        loop.execute(() -> loop.schedule(RECORDING_NANOS, () -> later.complete(true)));
        return later.thenCompose(due -> predecessorOf(firstToken));
    }

    private CompletableFuture<Optional<TermRecord>> predecessorOf(long own) {
        return TermHistory.read(election.store(), election.options().name())
                .thenApply(terms ->
                        terms.stream().filter(term -> term.token() < own).findFirst())
                .exceptionally(unknown -> Optional.empty())
                .toCompletableFuture();
    }
}
