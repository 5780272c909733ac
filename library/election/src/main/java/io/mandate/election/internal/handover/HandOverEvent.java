package io.mandate.election.internal.handover;

/** An input of a hand-over. */
public sealed interface HandOverEvent {
    /** Calls the method of the handler that takes this event. */
    void accept(Handler handler);

    /** One method for each event, so that a new one does not compile until it is handled. */
    interface Handler {
        void termBegan(TermBegan event);

        void outranked(Outranked event);

        void askedToFinish(AskedToFinish event);

        void termEnded(TermEnded event);

        void jobChanged(JobChanged event);

        void jobClosing(JobClosing event);

        void termWorkChanged(TermWorkChanged event);

        void tick(Tick event);
    }

    /** The candidate leads. */
    record TermBegan() implements HandOverEvent {
        @Override
        public void accept(Handler handler) {
            handler.termBegan(this);
        }
    }

    /** Another candidate has begun, or ceased, to wait for a hand-over that interrupts nothing. */
    record Outranked(boolean outranked) implements HandOverEvent {
        @Override
        public void accept(Handler handler) {
            handler.outranked(this);
        }
    }

    /** The candidate resigns: it is being closed, or a candidate of higher priority waits. */
    record AskedToFinish() implements HandOverEvent {
        @Override
        public void accept(Handler handler) {
            handler.askedToFinish(this);
        }
    }

    /** The term is over, whether or not its work has returned. */
    record TermEnded() implements HandOverEvent {
        @Override
        public void accept(Handler handler) {
            handler.termEnded(this);
        }
    }

    /** A job was opened, or has a new activity. */
    record JobChanged(String job, JobActivity activity) implements HandOverEvent {
        @Override
        public void accept(Handler handler) {
            handler.jobChanged(this);
        }
    }

    /** A job shall begin no other run, and stop when it has none. */
    record JobClosing(String job) implements HandOverEvent {
        @Override
        public void accept(Handler handler) {
            handler.jobClosing(this);
        }
    }

    /** The work that runs once in every term has begun or returned. */
    record TermWorkChanged(boolean running) implements HandOverEvent {
        @Override
        public void accept(Handler handler) {
            handler.termWorkChanged(this);
        }
    }

    /** The time of the last {@link HandOverEffect.WakeAt} has come, and no job is in the middle of a step. */
    record Tick() implements HandOverEvent {
        @Override
        public void accept(Handler handler) {
            handler.tick(this);
        }
    }
}
