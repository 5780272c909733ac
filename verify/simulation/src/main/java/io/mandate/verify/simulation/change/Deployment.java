package io.mandate.verify.simulation.change;

import java.util.Optional;

/**
 * The configuration of an application's instances.
 *
 * @param move what an instance does at each start, before it joins
 */
record Deployment(RestorableStore store, String election, boolean spread, Optional<Move> move) {
    /**
     * The step that hands the election to a deployment.
     *
     * @param from empty for a move in place
     */
    record Move(String name, Optional<Deployment> from, long aboveToken) {}

    Deployment with(Optional<Move> step) {
        return new Deployment(store, election, spread, step);
    }

    /** Whether both have one queue of candidates. */
    boolean sharesElectionWith(Deployment other) {
        return store == other.store && election.equals(other.election);
    }

    @Override
    public String toString() {
        return election + " in " + store + (spread ? ", spread" : "");
    }
}
