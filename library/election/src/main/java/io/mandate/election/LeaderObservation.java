package io.mandate.election;

import io.mandate.election.internal.elections.candidate.Observer;

/**
 * The registration of an observer by {@link Election#observe}. Close it to stop the calls. This class is thread-safe.
 *
 * @apiNote For applications.
 */
public final class LeaderObservation implements AutoCloseable {
    private final Observer observer;

    LeaderObservation(Observer observer) {
        this.observer = observer;
    }

    /** Stops the observation. No call of the observer begins after this method has returned. */
    @Override
    public void close() {
        observer.close();
    }
}
