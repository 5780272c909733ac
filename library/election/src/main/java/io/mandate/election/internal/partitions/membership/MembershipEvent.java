package io.mandate.election.internal.partitions.membership;

/**
 * An input of the {@link Membership} state machine: a change of the member's registration or partitions, an answer or
 * notification of the store, a request to leave, or a timer.
 */
public sealed interface MembershipEvent {
    /** Calls the handler's method of this event. */
    void accept(Handler handler);

    /** One method for each event, so that a new event does not compile until it is handled. */
    interface Handler {
        void registered(Registered event);

        void unregistered(Unregistered event);

        void workloadChanged(WorkloadChanged event);

        void workloadRead(WorkloadRead event);

        void planAnswered(PlanAnswered event);

        void requestFailed(RequestFailed event);

        void partitionReleased(PartitionReleased event);

        void leaveRequested(LeaveRequested event);

        void tick(Tick event);
    }

    /** This process has acquired the member's name in the store, so the other members see the member. */
    record Registered() implements MembershipEvent {
        @Override
        public void accept(Handler handler) {
            handler.registered(this);
        }
    }

    /** The registration has ended; the member tries to get it again. */
    record Unregistered() implements MembershipEvent {
        @Override
        public void accept(Handler handler) {
            handler.unregistered(this);
        }
    }

    /** Members, plan or settings may have changed. */
    record WorkloadChanged() implements MembershipEvent {
        @Override
        public void accept(Handler handler) {
            handler.workloadChanged(this);
        }
    }

    /**
     * The workload was read.
     *
     * @param attempt the attempt number of the {@link MembershipEffect.ReadWorkload} that this answers
     */
    record WorkloadRead(long attempt, WorkloadView view) implements MembershipEvent {
        @Override
        public void accept(Handler handler) {
            handler.workloadRead(this);
        }
    }

    /**
     * The plan was written, or another member had replaced it before.
     *
     * @param attempt the attempt number of the {@link MembershipEffect.WritePlan} that this answers
     */
    record PlanAnswered(long attempt) implements MembershipEvent {
        @Override
        public void accept(Handler handler) {
            handler.planAnswered(this);
        }
    }

    /**
     * A request failed. It may have taken effect.
     *
     * @param attempt the attempt number of the {@link MembershipEffect.ReadWorkload} or
     *     {@link MembershipEffect.WritePlan}
     */
    record RequestFailed(long attempt) implements MembershipEvent {
        @Override
        public void accept(Handler handler) {
            handler.requestFailed(this);
        }
    }

    /**
     * Nothing of this partition runs here any more, and its key is deleted.
     *
     * @param early whether its work returned or failed without being asked to finish
     */
    record PartitionReleased(int partition, boolean early) implements MembershipEvent {
        @Override
        public void accept(Handler handler) {
            handler.partitionReleased(this);
        }
    }

    /** The member must release all partitions and end. */
    record LeaveRequested() implements MembershipEvent {
        @Override
        public void accept(Handler handler) {
            handler.leaveRequested(this);
        }
    }

    /**
     * Time has passed. Sent at the time of the last {@link MembershipEffect.WakeAt}; has no effect at any other time.
     */
    record Tick() implements MembershipEvent {
        @Override
        public void accept(Handler handler) {
            handler.tick(this);
        }
    }
}
