package io.mandate.election.internal.partitions.membership;

/**
 * An input of the {@link Membership} state machine: a change of the member's registration or partitions, an answer or
 * notification of the store, a request to leave, or a timer.
 */
public sealed interface MembershipEvent {
    /** This process has acquired the member's name in the store, so the other members see the member. */
    record Registered() implements MembershipEvent {}

    /** The registration has ended; the member tries to get it again. */
    record Unregistered() implements MembershipEvent {}

    /** Members, plan or settings may have changed. */
    record WorkloadChanged() implements MembershipEvent {}

    /**
     * The workload was read.
     *
     * @param attempt the attempt number of the {@link MembershipEffect.ReadWorkload} that this answers
     */
    record WorkloadRead(long attempt, WorkloadView view) implements MembershipEvent {}

    /**
     * The plan was written, or another member had replaced it before.
     *
     * @param attempt the attempt number of the {@link MembershipEffect.WritePlan} that this answers
     */
    record PlanAnswered(long attempt) implements MembershipEvent {}

    /**
     * A request failed. It may have taken effect.
     *
     * @param attempt the attempt number of the {@link MembershipEffect.ReadWorkload} or
     *     {@link MembershipEffect.WritePlan}
     */
    record RequestFailed(long attempt) implements MembershipEvent {}

    /**
     * Nothing of this partition runs here any more, and its key is deleted.
     *
     * @param early whether its work returned or failed without being asked to finish
     */
    record PartitionReleased(int partition, boolean early) implements MembershipEvent {}

    /** The member must release all partitions and end. */
    record LeaveRequested() implements MembershipEvent {}

    /**
     * Time has passed. Sent at the time of the last {@link MembershipEffect.WakeAt}; has no effect at any other time.
     */
    record Tick() implements MembershipEvent {}
}
