package io.mandate.election.internal.elections.candidacy;

import io.mandate.election.TermEnd;
import io.mandate.election.internal.elections.session.HeldLease;
import io.mandate.election.internal.time.Moment;

/**
 * An action that the {@link Candidacy} state machine asks its driver to perform, such as sending a request to the store
 * or beginning a term. Effects must be executed in order.
 */
public sealed interface CandidacyEffect {
    /** The attempt number for removals of stray keys, whose answers are not awaited. */
    long STRAY_ATTEMPT = 0;

    /** Calls the handler's method of this effect. */
    void accept(Handler handler);

    /** One method for each effect, so that a new effect does not compile until it is handled. */
    interface Handler {
        void enter(Enter effect);

        void poll(Poll effect);

        void remove(Remove effect);

        void withdraw(Withdraw effect);

        void watch(Watch effect);

        void unwatch(Unwatch effect);

        void beginTerm(BeginTerm effect);

        void askToFinish(AskToFinish effect);

        void outranked(Outranked effect);

        void endTerm(EndTerm effect);

        void left(Left effect);

        void wakeAt(WakeAt effect);
    }

    /**
     * Create this key on this lease. If the key exists, an earlier try has created it, which also counts as success.
     */
    record Enter(long attempt, String key, long leaseId) implements CandidacyEffect {
        @Override
        public void accept(Handler handler) {
            handler.enter(this);
        }
    }

    /** List the election's keys. */
    record Poll(long attempt, Purpose purpose) implements CandidacyEffect {
        /** What depends on the answer. */
        public enum Purpose {
            /** The answer decides whether a waiting candidate leads now. */
            WAIT,
            /**
             * The answer decides whether a candidate that does not wait leads. There is no second poll, so the driver
             * must first make sure that the first key does not belong to a dead leader.
             */
            TRY,
            /** The answer only confirms that nothing has changed, so other requests may be sent first. */
            CHECK
        }

        @Override
        public void accept(Handler handler) {
            handler.poll(this);
        }
    }

    /** Delete this key if it still has this creation version. */
    record Remove(long attempt, String key, long creation) implements CandidacyEffect {
        @Override
        public void accept(Handler handler) {
            handler.remove(this);
        }
    }

    /** Drop the last request if it has not been sent yet, and then report {@link CandidacyEvent.Withdrawn}. */
    record Withdraw() implements CandidacyEffect {
        @Override
        public void accept(Handler handler) {
            handler.withdraw(this);
        }
    }

    /** Watch this key or prefix, and end the previous watch. Notifications are only hints. */
    record Watch(String key) implements CandidacyEffect {
        @Override
        public void accept(Handler handler) {
            handler.watch(this);
        }
    }

    /** Watch nothing. */
    record Unwatch() implements CandidacyEffect {
        @Override
        public void accept(Handler handler) {
            handler.unwatch(this);
        }
    }

    /** The candidate leads, for as long as the lease of its key lasts: run its work. */
    record BeginTerm(long token, HeldLease lease) implements CandidacyEffect {
        @Override
        public void accept(Handler handler) {
            handler.beginTerm(this);
        }
    }

    /** The work is asked to finish: it still leads. */
    record AskToFinish(long token) implements CandidacyEffect {
        @Override
        public void accept(Handler handler) {
            handler.askToFinish(this);
        }
    }

    /**
     * Tell the leader whether another candidate waits to take over once the leader's jobs are idle: true when such a
     * wait begins, and false when it ends.
     */
    record Outranked(boolean outranked) implements CandidacyEffect {
        @Override
        public void accept(Handler handler) {
            handler.outranked(this);
        }
    }

    /** The candidate does not lead any more: interrupt its work if it still runs. */
    record EndTerm(long token, TermEnd why) implements CandidacyEffect {
        @Override
        public void accept(Handler handler) {
            handler.endTerm(this);
        }
    }

    /** The candidate has left the election: its key is deleted, or its lease has ended. */
    record Left() implements CandidacyEffect {
        @Override
        public void accept(Handler handler) {
            handler.left(this);
        }
    }

    /** Send {@link CandidacyEvent.Tick} at this moment. This replaces the wake-up that was requested before. */
    record WakeAt(Moment when) implements CandidacyEffect {
        @Override
        public void accept(Handler handler) {
            handler.wakeAt(this);
        }
    }
}
