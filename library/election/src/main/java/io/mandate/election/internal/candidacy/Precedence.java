package io.mandate.election.internal.candidacy;

import io.mandate.election.internal.time.Moment;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether another candidate should lead instead of this one. Confined to its {@link Candidacy}.
 *
 * <p>A campaign for one term goes by priorities alone. An endless campaign goes by turns, and then by the
 * {@link Ranking}. Some candidate always leads: the first one that asks for a turn does, and otherwise the endless
 * campaign with the best rank, or if there is none, the highest priority.
 */
final class Precedence {
    /** How strongly another candidate claims the election. */
    enum Claim {
        NONE,
        /** The leader hands over when its jobs are at rest. */
        PATIENT,
        /** The leader asks its work to finish. */
        URGENT
    }

    /** A candidate that needs its next turn sooner keeps the election, or leaders would change all the time. */
    private static final Duration BETWEEN_TURNS_MIN = Duration.ofMinutes(3);

    private final CandidacyOptions options;
    /** The leases of the candidates that did not run the work for which this one asks, or has got, its turn. */
    private final Set<Long> passed = new HashSet<>();

    private boolean endless;
    private int weight;
    /** Outlasts a campaign: the jobs that ask do not know of its end. */
    private boolean turnWanted;

    private @Nullable Moment lastTurn;
    /** Whether a higher priority gets the election back after the present turn. */
    private boolean handsBack;

    Precedence(CandidacyOptions options) {
        this.options = options;
    }

    void campaigns(CandidacyEvent.Campaign campaign) {
        endless = campaign.endless();
        weight = campaign.weight();
    }

    boolean isEndless() {
        return endless;
    }

    void askForTurn(boolean asks) {
        turnWanted = asks;
    }

    private boolean asksForTurn() {
        return turnWanted && endless;
    }

    /** The rank in the next key. */
    Rank rank() {
        if (!asksForTurn()) {
            passed.clear();
        }
        return new Rank(options.priority(), weight, options.essentialWeight(), asksForTurn());
    }

    /** Whether this candidate has to enter again, because it has begun or ceased to ask for a turn. */
    boolean isOutdated(QueueEntry own) {
        return Rank.of(own.key()).turn() != asksForTurn();
    }

    /** The candidate waits among these. */
    void waitsAmong(List<Entry> candidates) {
        if (asksForTurn() && passed.size() < LeaseStore.LIST_MAX) {
            candidates.forEach(candidate -> passed.add(candidate.leaseId()));
        }
    }

    /** A term of this entry begins. */
    void leads(QueueEntry own, Moment now) {
        if (Rank.of(own.key()).turn()) {
            handsBack = lastTurn == null || now.nanosSince(lastTurn) >= BETWEEN_TURNS_MIN.toNanos();
            lastTurn = now;
        }
    }

    /** Whether the candidate, which is first in the queue, enters again behind the others instead of leading. */
    boolean givesWay(QueueEntry own, List<Entry> candidates) {
        return !Rank.of(own.key()).turn() && strongestClaim(own, candidates) != Claim.NONE;
    }

    Claim strongestClaim(QueueEntry own, List<Entry> candidates) {
        Rank mine = Rank.of(own.key());
        Ranking ranking = new Ranking(
                candidates.stream().map(candidate -> Rank.of(candidate.key())).toList());
        Claim strongest = Claim.NONE;
        for (Entry candidate : candidates) {
            Claim claim = candidate.key().equals(own.key()) ? Claim.NONE : claimOf(candidate, mine, ranking);
            strongest = claim.compareTo(strongest) > 0 ? claim : strongest;
        }
        return strongest;
    }

    private Claim claimOf(Entry candidate, Rank mine, Ranking ranking) {
        Rank other = Rank.of(candidate.key());
        boolean hasPriority = other.priority() > mine.priority();
        if (!endless) {
            return hasPriority ? Claim.URGENT : Claim.NONE;
        }
        boolean before = ranking.isBefore(other, mine);
        if (mine.turn()) {
            boolean getsItBack = handsBack && hasPriority && ranking.hasTheWork(other);
            boolean outranks = before && (getsItBack || !passed.contains(candidate.leaseId()));
            return other.turn() || outranks ? Claim.PATIENT : Claim.NONE;
        }
        if (before && hasPriority && other.weight() == mine.weight() && !other.turn()) {
            return Claim.URGENT;
        }
        return before || other.turn() ? Claim.PATIENT : Claim.NONE;
    }
}
