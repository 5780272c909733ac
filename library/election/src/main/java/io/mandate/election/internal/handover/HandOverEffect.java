package io.mandate.election.internal.handover;

import io.mandate.election.internal.time.Moment;

/** An output of a hand-over, to be executed in order. */
public sealed interface HandOverEffect {
    /** Calls the method of the handler that takes this effect. */
    void accept(Handler handler);

    /** One method for each effect, so that a new one does not compile until it is handled. */
    interface Handler {
        void stop(Stop effect);

        void resign(Resign effect);

        void release(Release effect);

        void resume(Resume effect);

        void askForTurn(AskForTurn effect);

        void wakeAt(WakeAt effect);
    }

    /** Stop this job, which is closing and has no run. It must report nothing afterwards. */
    record Stop(String job) implements HandOverEffect {
        @Override
        public void accept(Handler handler) {
            handler.stop(this);
        }
    }

    /** Resign from the election. */
    record Resign() implements HandOverEffect {
        @Override
        public void accept(Handler handler) {
            handler.resign(this);
        }
    }

    /** Make all jobs stop their requests, and tell the candidate that the work of its last term has returned. */
    record Release() implements HandOverEffect {
        @Override
        public void accept(Handler handler) {
            handler.release(this);
        }
    }

    /** Let this job, whose run was held, go on. */
    record Resume(String job) implements HandOverEffect {
        @Override
        public void accept(Handler handler) {
            handler.resume(this);
        }
    }

    /** Begin, or cease, to ask the leader for a turn. */
    record AskForTurn(boolean asks) implements HandOverEffect {
        @Override
        public void accept(Handler handler) {
            handler.askForTurn(this);
        }
    }

    /** Send a {@link HandOverEvent.Tick} at this moment, in a task of its own, instead of one that was planned. */
    record WakeAt(Moment when) implements HandOverEffect {
        @Override
        public void accept(Handler handler) {
            handler.wakeAt(this);
        }
    }
}
