package io.mandate.election.internal.elections.candidate;

import io.mandate.election.ElectionMonitor;
import io.mandate.election.TermEnd;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.elections.candidacy.CandidacyEvent;
import io.mandate.election.internal.elections.loop.StoreLoop;
import io.mandate.election.internal.elections.origin.Clearance;
import io.mandate.election.internal.elections.origin.Origin;
import io.mandate.election.internal.elections.origin.Origins;
import io.mandate.election.internal.elections.origin.StorePair;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The final check before a candidate that is first in the queue begins its term. The election may have been moved to or
 * from another store, so this class reads the records of moves and asks {@link Clearance} whether to begin, wait or
 * leave. It also computes the term's fencing token, which a move offsets. Runs on the loop.
 */
final class Admission {
    private final StoreLoop loop;
    private final LeaseStore store;
    private final ElectionOptions options;
    private final boolean ofLock;
    private final Refusals refusals;
    private final Clearance clearance;
    private @Nullable Campaign campaign;
    private boolean waits;
    private Origin origin;

    Admission(StoreLoop loop, ElectionSettings settings, Refusals refusals) {
        this.loop = loop;
        this.store = settings.store();
        this.options = settings.options();
        this.ofLock = settings.kind() == ElectionMonitor.Kind.LOCK;
        this.refusals = refusals;
        this.clearance = new Clearance(store, options.name(), ofLock ? Clearance.Kind.LOCK : Clearance.Kind.ELECTION);
        this.origin = Origins.UNKNOWN.of(options.name());
    }

    void campaigns(Campaign next, boolean waitsInQueue) {
        campaign = next;
        waits = waitsInQueue;
    }

    /**
     * Handles a poll that has found the candidate first in the queue. If a term may begin, passes the poll's result on
     * to the candidacy. Otherwise sends it an event that makes it poll again, hold off or resign.
     */
    void decide(Entry own, CandidacyEvent.Polled polled, Consumer<CandidacyEvent> candidacy) {
        Campaign asking = Objects.requireNonNull(campaign, "only a campaign polls the queue");
        CompletableFuture<Optional<Clearance.Verdict>> decided =
                verdict(asking, own).toCompletableFuture();
        Runnable pass = () -> candidacy.accept(decided.join()
                .map(verdict -> actOn(verdict, asking, own, polled))
                .orElseGet(() -> new CandidacyEvent.Failed(polled.attempt())));
        if (decided.isDone()) {
            pass.run();
        } else {
            decided.whenComplete((verdict, failure) -> loop.scheduler().execute(pass));
        }
    }

    /** Returns whether the term may begin; the result is empty if a store has not answered. */
    private CompletionStage<Optional<Clearance.Verdict>> verdict(Campaign asking, Entry own) {
        if (asking.movesElection()) {
            return loop.origins()
                    .forMover()
                    .thenApply(read -> read.map(found -> new Clearance.Begin(found.of(options.name()))));
        }
        return loop.origins()
                .forTerm(options.name(), ofLock, own.creation(), random())
                .thenCompose(read -> read.isEmpty()
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : clearance
                                .decide(read.get(), loop.scheduler().now().wallTime())
                                .handle((verdict, failure) -> Optional.ofNullable(verdict)));
    }

    private CandidacyEvent actOn(Clearance.Verdict verdict, Campaign asking, Entry own, CandidacyEvent.Polled polled) {
        if (verdict instanceof Clearance.Begin begin) {
            origin = begin.origin();
            return refusals.isUsed(origin.token(own.creation())) ? new CandidacyEvent.HoldOff(0) : polled;
        }
        if (verdict instanceof Clearance.Wait wait) {
            long pauseNanos = refusals.heldInFormerStore(wait.why(), loop.random());
            // A waiting lock keeps its place and polls again. An election's candidate leaves the queue, because the
            // process that makes the move may need to lead this election.
            return ofLock && waits
                    ? new CandidacyEvent.Failed(polled.attempt())
                    : new CandidacyEvent.HoldOff(pauseNanos);
        }
        Clearance.Elsewhere elsewhere = (Clearance.Elsewhere) verdict;
        if (!ofLock) {
            boolean expected = StorePair.of(store, options.name()).isPresent();
            return new CandidacyEvent.HoldOff(refusals.movedAway(elsewhere.why(), expected, loop.random()));
        }
        asking.lockIs(elsewhere);
        return new CandidacyEvent.Resign();
    }

    /**
     * Ends a term that a guard has refused, if the term's election was moved after the term began. Nothing else would
     * end such a term: a move does not take the lead in every election below the moved name, and a guard does not end a
     * term if the refusing resource belongs to another election.
     */
    void endIfMoved(HeldTerm refused) {
        Origin ofTerm = origin;
        loop.origins().recent().thenAccept(origins -> {
            Origin now = origins.of(options.name());
            if (now.offset() != ofTerm.offset() || now.movedAway().isPresent()) {
                refused.endHere(TermEnd.SUPERSEDED);
            }
        });
    }

    /** Returns the token of the term that begins now. */
    long token(long creation) {
        return origin.token(creation);
    }

    TermOrigin originOfTerm(long creation) {
        refusals.termBegins();
        return origin.ofTerm(creation, random());
    }

    /** Returns a random number that differs between candidates, even if a test gives their runtimes the same seed. */
    private long random() {
        long ofCandidate =
                31L * options.candidate().hashCode() + loop.scheduler().now().wallNanos();
        return new SplittableRandom(loop.random().nextLong() ^ ofCandidate).nextLong();
    }
}
