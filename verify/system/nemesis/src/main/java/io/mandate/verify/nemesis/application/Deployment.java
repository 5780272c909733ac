package io.mandate.verify.nemesis.application;

import io.mandate.verify.nemesis.worker.Move;
import io.mandate.verify.nemesis.worker.Place;
import org.jspecify.annotations.Nullable;

/**
 * What an instance is started with.
 *
 * @param move null if the instance joins without one
 */
record Deployment(Build build, Place place, @Nullable Move move) {
    Deployment(Build build, Place place) {
        this(build, place, null);
    }

    /** Returns this deployment with a move from that place, if its build can make one. */
    Deployment movedFrom(Place former) {
        return build == Build.FAULTY ? this : new Deployment(build, place, new Move("deployment-2", former));
    }
}
