package io.mandate.server.loop;

/** A thread that runs several workers, one after another. Thread-safe. */
public interface WorkerLoop {

    /** Registers a worker; its first run follows at once, or never if the loop is closed. */
    Registration register(Worker worker);

    /** All methods are called on the loop's thread. A run delays all other workers: it must be short. */
    interface Worker {
        void run();

        /**
         * How long the worker has nothing to do after a run, unless {@link Registration#wake} is called;
         * {@link Long#MAX_VALUE} for no limit.
         */
        long idleNanos();

        /** A run threw {@code bug}: the worker does not run again. */
        void failed(Throwable bug);

        /** The worker does not run again: it was deregistered, it failed, or the loop was closed. */
        default void ended() {}
    }

    /** A worker's registration with the loop. Thread-safe. */
    interface Registration {
        /** Schedules a run that begins after this call. */
        void wake();

        /** Ends the worker after the run in progress, if any. */
        void deregister();
    }
}
