package io.mandate.election.internal.partitions.membership;

import io.mandate.election.internal.partitions.plan.Plan;
import io.mandate.election.internal.time.Moment;
import java.util.List;

/**
 * An action that the {@link Membership} state machine asks its driver to perform, such as writing the plan or
 * campaigning for partitions. Effects must be executed in order.
 */
public sealed interface MembershipEffect {
    /** Calls the handler's method of this effect. */
    void accept(Handler handler);

    /** One method for each effect, so that a new effect does not compile until it is handled. */
    interface Handler {
        void readWorkload(ReadWorkload effect);

        void writePlan(WritePlan effect);

        void campaign(Campaign effect);

        void resign(Resign effect);

        void standBy(StandBy effect);

        void announceLeaving(AnnounceLeaving effect);

        void deregister(Deregister effect);

        void wakeAt(WakeAt effect);
    }

    /** Read the plan, and then the members and the settings. */
    record ReadWorkload(long attempt) implements MembershipEffect {
        @Override
        public void accept(Handler handler) {
            handler.readWorkload(this);
        }
    }

    /** Replace the plan, if it still has this version. */
    record WritePlan(long attempt, long expectedVersion, Plan plan) implements MembershipEffect {
        @Override
        public void accept(Handler handler) {
            handler.writePlan(this);
        }
    }

    /** Campaign for these partitions. */
    record Campaign(List<Integer> partitions) implements MembershipEffect {
        public Campaign {
            partitions = List.copyOf(partitions);
        }

        @Override
        public void accept(Handler handler) {
            handler.campaign(this);
        }
    }

    /** Ask the work of these partitions to finish, then leave their elections. */
    record Resign(List<Integer> partitions) implements MembershipEffect {
        public Resign {
            partitions = List.copyOf(partitions);
        }

        @Override
        public void accept(Handler handler) {
            handler.resign(this);
        }
    }

    /** This member is now the standby of these partitions, and of no others. */
    record StandBy(List<Integer> partitions) implements MembershipEffect {
        public StandBy {
            partitions = List.copyOf(partitions);
        }

        @Override
        public void accept(Handler handler) {
            handler.standBy(this);
        }
    }

    /** Tell the other members that this member takes no more partitions. */
    record AnnounceLeaving() implements MembershipEffect {
        @Override
        public void accept(Handler handler) {
            handler.announceLeaving(this);
        }
    }

    /** The member has released all partitions: release its name. */
    record Deregister() implements MembershipEffect {
        @Override
        public void accept(Handler handler) {
            handler.deregister(this);
        }
    }

    /** Send a {@link MembershipEvent.Tick} at this time. This replaces the wake-up that was requested before. */
    record WakeAt(Moment when) implements MembershipEffect {
        @Override
        public void accept(Handler handler) {
            handler.wakeAt(this);
        }
    }
}
