package io.mandate.verify.simulation.change;

import java.util.List;
import java.util.Optional;

/**
 * The configuration of an application's instances.
 *
 * @param move what an instance does at each start, before it joins
 * @param followed the deployment whose move the locks follow
 */
record Deployment(
        RestorableStore store, String election, boolean spread, Optional<Move> move, Optional<Deployment> followed) {
    /**
     * The step that hands the election to a deployment.
     *
     * @param from empty for a move in place
     * @param also the names that move with the election
     */
    record Move(String name, Optional<Deployment> from, long aboveToken, List<String> also) {}

    Deployment(RestorableStore store, String election, boolean spread, Optional<Move> move) {
        this(store, election, spread, move, Optional.empty());
    }

    Deployment following(Deployment moving) {
        return new Deployment(store, election, spread, move, Optional.of(moving));
    }

    Deployment with(Optional<Move> step) {
        return new Deployment(store, election, spread, step, followed);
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
