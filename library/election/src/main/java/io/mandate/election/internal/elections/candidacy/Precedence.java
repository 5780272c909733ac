package io.mandate.election.internal.elections.candidacy;

import io.mandate.election.internal.time.Moment;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this candidate should give way to another one in the queue. Confined to its {@link Candidacy}.
 *
 * <p>Most candidates give way only to a higher priority. A candidate that runs scheduled jobs, or holds an election for
 * a move, is <em>endless</em>. It gives way first to a hand-over request, which a follower makes for an overdue job
 * that the leader does not run, and then according to the {@link Ranking}.
 *
 * <p>Some candidate always leads, because they never all give way. The first candidate that requests a hand-over leads;
 * otherwise the endless candidate with the best rank does, or if there is none, the candidate with the highest
 * priority.
 */
final class Precedence {
    /** How strongly another candidate claims the election. */
    enum Claim {
        NONE,
        /** The leader hands over once none of its jobs is running. */
        WHEN_IDLE,
        /** The leader asks its work to finish. */
        URGENT
    }

    /**
     * Limits how often the lead goes back and forth. If a candidate gets a second requested hand-over within this time,
     * it does not return the lead to a candidate of higher priority afterwards.
     */
    private static final Duration BETWEEN_HAND_OVERS_MIN = Duration.ofMinutes(3);

    private final CandidacyOptions options;
    /**
     * The lease ids of the candidates that were in the queue while this candidate requested a hand-over. They did not
     * run the overdue job, so a better rank alone does not win them the lead back.
     */
    private final Set<Long> passed = new HashSet<>();

    private boolean endless;
    private int weight;
    /**
     * Whether a job wants a hand-over. The flag is kept from one campaign to the next, because the requesting jobs do
     * not learn that a campaign has ended.
     */
    private boolean handOverWanted;

    private @Nullable Moment lastHandOver;
    /**
     * Whether this candidate, after it has got the lead by a hand-over request, returns it to a candidate that has a
     * higher priority.
     */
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

    void requestHandOver(boolean asks) {
        handOverWanted = asks;
    }

    private boolean requestsHandOver() {
        return handOverWanted && endless;
    }

    /** Returns the rank to encode in the candidate's next key. */
    Rank rank() {
        if (!requestsHandOver()) {
            passed.clear();
        }
        return new Rank(options.priority(), weight, options.essentialWeight(), requestsHandOver());
    }

    /** Whether this candidate has to enter again, because it has begun or ceased to request a hand-over. */
    boolean isOutdated(QueueEntry own) {
        return Rank.of(own.key()).requestsHandOver() != requestsHandOver();
    }

    /** Remembers the candidates that are in the queue while this candidate requests a hand-over. */
    void waitsAmong(List<Entry> candidates) {
        if (requestsHandOver() && passed.size() < LeaseStore.LIST_MAX) {
            candidates.forEach(candidate -> passed.add(candidate.leaseId()));
        }
    }

    /** Notes that a term begins with this queue entry. */
    void leads(QueueEntry own, Moment now) {
        if (Rank.of(own.key()).requestsHandOver()) {
            handsBack = lastHandOver == null || now.nanosSince(lastHandOver) >= BETWEEN_HAND_OVERS_MIN.toNanos();
            lastHandOver = now;
        }
    }

    /** Whether the candidate, which is first in the queue, enters again behind the others instead of leading. */
    boolean givesWay(QueueEntry own, List<Entry> candidates) {
        return !Rank.of(own.key()).requestsHandOver() && strongestClaim(own, candidates) != Claim.NONE;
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
        if (mine.requestsHandOver()) {
            boolean getsItBack = handsBack && hasPriority && ranking.hasTheWork(other);
            boolean outranks = before && (getsItBack || !passed.contains(candidate.leaseId()));
            return other.requestsHandOver() || outranks ? Claim.WHEN_IDLE : Claim.NONE;
        }
        if (before && hasPriority && other.weight() == mine.weight() && !other.requestsHandOver()) {
            return Claim.URGENT;
        }
        return before || other.requestsHandOver() ? Claim.WHEN_IDLE : Claim.NONE;
    }
}
