package io.mandate.election.internal.elections.candidacy;

import java.util.Comparator;
import java.util.List;

/**
 * Orders the candidates of one election by who should run its scheduled jobs. Candidates may have different jobs, as
 * during a rollout. A candidate's weight measures how much work it has, and its essential weight is the part that
 * matters more than priority.
 *
 * <p>A candidate <em>has the work</em> if its essential weight is at least the heaviest candidate's essential weight.
 * Those candidates come first, by priority and then by weight. The others follow, by weight and then by priority. So
 * with equal priorities the heaviest candidate leads.
 *
 * <p>If any key has a weight but no essential weight, all candidates are ordered by weight first. That is what
 * {@code ElectionBuilder.weight(int)} promises, and all candidates must use the same order, or two of them could give
 * way to each other for ever.
 */
final class Ranking {
    private static final Comparator<Rank> BY_PRIORITY =
            Comparator.comparingInt(Rank::priority).thenComparingInt(Rank::weight);
    private static final Comparator<Rank> BY_WEIGHT =
            Comparator.comparingInt(Rank::weight).thenComparingInt(Rank::priority);

    private final int essentialMin;

    Ranking(List<Rank> queue) {
        int heaviest = queue.stream().mapToInt(Rank::weight).max().orElse(0);
        boolean allSay = queue.stream()
                .allMatch(rank -> rank.weight() == 0 || rank.essential().isPresent());
        this.essentialMin = queue.stream()
                .filter(rank -> allSay && rank.weight() == heaviest)
                .flatMapToInt(rank -> rank.essential().stream())
                .min()
                .orElse(Integer.MAX_VALUE);
    }

    boolean hasTheWork(Rank rank) {
        return rank.essential().orElse(-1) >= essentialMin;
    }

    boolean isBefore(Rank first, Rank second) {
        if (hasTheWork(first) != hasTheWork(second)) {
            return hasTheWork(first);
        }
        return (hasTheWork(first) ? BY_PRIORITY : BY_WEIGHT).compare(first, second) > 0;
    }
}
