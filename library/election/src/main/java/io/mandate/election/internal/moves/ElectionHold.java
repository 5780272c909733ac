package io.mandate.election.internal.moves;

import io.mandate.election.internal.elections.candidate.Campaign;
import io.mandate.election.internal.elections.candidate.Candidate;
import io.mandate.election.internal.elections.candidate.ElectionDriver;
import io.mandate.election.internal.elections.candidate.ElectionSettings;
import io.mandate.election.internal.elections.candidate.HeldTerm;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Makes a move the leader of one election, so that no application work runs there while its records are copied. It
 * campaigns with a hand-over request and the highest priority. A leader of scheduled jobs then hands over once none is
 * running, and any other leader is asked to finish. Thread-safe.
 */
final class ElectionHold extends Campaign {
    private final ElectionDriver election;
    private final Candidate candidate;
    private final CompletableFuture<HeldTerm> first = new CompletableFuture<>();
    /** The move's term; null until it begins. Confined to the loop. */
    private @Nullable HeldTerm term;

    private ElectionHold(ElectionDriver election) {
        super(election.candidate().threads());
        this.election = election;
        this.candidate = election.candidate();
    }

    /** Begins to campaign. */
    static ElectionHold ask(ElectionSettings settings) {
        ElectionHold hold = new ElectionHold(ElectionDriver.open(settings));
        hold.election.loop().scheduler().execute(() -> hold.candidate.requestHandOver(true));
        hold.election.campaignEndlessly(hold);
        return hold;
    }

    /** Returns a future that completes on the loop with the first term. */
    CompletableFuture<HeldTerm> term() {
        return first;
    }

    /** Releases the election. */
    CompletableFuture<Void> close() {
        return election.closeAsync();
    }

    @Override
    protected boolean isEndless() {
        return true;
    }

    @Override
    protected boolean movesElection() {
        return true;
    }

    @Override
    protected void began(HeldTerm begun) {
        term = begun;
        election.loop().scheduler().execute(() -> first.complete(begun));
    }

    @Override
    protected void askedToFinish() {
        ended();
    }

    /**
     * Stops campaigning when the term ends. A later term would be of no use, because other candidates may have led in
     * between.
     */
    @Override
    protected void ended() {
        if (term != null) {
            candidate.workReturned(term, true);
        }
    }

    @Override
    protected void drainOverdue() {
        // Nothing to interrupt: the hold runs no work.
    }

    @Override
    protected void complete() {
        first.completeExceptionally(new IllegalStateException("the store or the runtime was closed"));
    }
}
