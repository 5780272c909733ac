package io.mandate.election.internal.candidate;

import io.mandate.election.ElectionMonitor;
import io.mandate.election.TermEnd;
import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.candidacy.CandidacyEvent;
import io.mandate.election.internal.loop.StoreLoop;
import io.mandate.election.internal.origin.Origin;
import io.mandate.election.internal.origin.Origins;
import io.mandate.election.store.Entry;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The last step of a candidate that is first in the queue: it reads where the election's tokens come from, and whether
 * the election is still in this store. A move holds the election while it changes that, so a read after the look cannot
 * be outdated. Runs on the loop.
 */
final class Admission {
    private final StoreLoop loop;
    private final ElectionOptions options;
    private final boolean ofLock;
    private final Refusals refusals;
    private boolean movesElection;
    private Origin origin;

    Admission(StoreLoop loop, ElectionSettings settings, Refusals refusals) {
        this.loop = loop;
        this.options = settings.options();
        this.ofLock = settings.kind() == ElectionMonitor.Kind.LOCK;
        this.refusals = refusals;
        this.origin = Origins.UNKNOWN.of(options.name());
    }

    void campaigns(Campaign campaign) {
        movesElection = campaign.movesElection();
    }

    /** Passes the look on to the candidacy if a term may begin, and otherwise the reason why none may. */
    void decide(Entry own, CandidacyEvent.Looked looked, Consumer<CandidacyEvent> candidacy) {
        CompletableFuture<Optional<Origins>> read =
                loop.origins().forTerm(ofLock, own.creation(), random()).toCompletableFuture();
        Runnable pass = () -> candidacy.accept(read.join()
                .map(origins -> verdict(origins.of(options.name()), own, looked))
                .orElseGet(() -> new CandidacyEvent.Failed(looked.attempt())));
        if (read.isDone()) {
            pass.run();
        } else {
            read.whenComplete((origins, failure) -> loop.scheduler().execute(pass));
        }
    }

    private CandidacyEvent verdict(Origin found, Entry own, CandidacyEvent.Looked looked) {
        origin = found;
        if (found.movedAway().isPresent() && !movesElection) {
            return new CandidacyEvent.HoldOff(
                    refusals.movedAway(found.movedAway().get(), loop.random()));
        }
        return refusals.isUsed(found.token(own.creation())) ? new CandidacyEvent.HoldOff(0) : looked;
    }

    /**
     * Ends a term that a guard has refused if its election was moved after it began. A move does not hold all elections
     * below its name, and a resource that belongs to another election ends no term by itself.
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

    /** Differs between candidates even if a test has given their runtimes the same seed. */
    private long random() {
        long ofCandidate =
                31L * options.candidate().hashCode() + loop.scheduler().now().wallNanos();
        return new SplittableRandom(loop.random().nextLong() ^ ofCandidate).nextLong();
    }
}
