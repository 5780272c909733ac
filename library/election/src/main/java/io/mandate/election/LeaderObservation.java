package io.mandate.election;

import io.mandate.election.internal.candidate.Observer;

/** An observer that {@link Election#observe} registered, until it is closed. Thread-safe. */
@SuppressWarnings("deprecation") // It has a deprecated supertype for earlier programs.
public final class LeaderObservation implements Observation {
    private final Observer observer;

    LeaderObservation(Observer observer) {
        this.observer = observer;
    }

    /** Ends the observation. No call begins after this has returned. */
    @Override
    public void close() {
        observer.close();
    }
}
