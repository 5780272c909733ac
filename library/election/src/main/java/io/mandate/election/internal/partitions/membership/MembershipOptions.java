package io.mandate.election.internal.partitions.membership;

/**
 * The settings of a {@link Membership}.
 *
 * @param member the member's name
 * @param rebalanceDelayNanos how long the members must have been the same before the plan is replaced
 * @param pollNanos how often to read the workload without a notification: the longest delay after a lost notification
 * @param answerNanosMax the time after which an unanswered request is sent again
 * @param earlyReturnPauseNanos how long not to campaign for a partition whose work returned without being asked to
 * @param handOverNanosMax how long a leaving member waits for a plan that gives its partitions to others
 */
public record MembershipOptions(
        String member,
        long rebalanceDelayNanos,
        long pollNanos,
        long answerNanosMax,
        long earlyReturnPauseNanos,
        long handOverNanosMax) {}
