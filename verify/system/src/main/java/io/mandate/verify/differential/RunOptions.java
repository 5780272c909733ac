package io.mandate.verify.differential;

import java.util.List;

/**
 * The parameters of a run.
 *
 * @param seed of all random choices
 * @param requests how many to send; at least those of all scenarios
 * @param differencesMax the run stops after this many: one that changes the store causes many more
 * @param deliberate differences that are accepted
 * @param replayCommand the command that repeats the run
 */
record RunOptions(
        long seed, int requests, int differencesMax, List<DeliberateDifference> deliberate, String replayCommand) {
    /** Enough to see whether differences have the same cause. */
    static final int DIFFERENCES_MAX = 10;

    RunOptions {
        deliberate = List.copyOf(deliberate);
        if (requests < 0 || differencesMax < 1) {
            throw new IllegalArgumentException("requests " + requests + ", differencesMax " + differencesMax);
        }
    }

    static RunOptions of(long seed, int requests, String replayCommand) {
        return new RunOptions(seed, requests, DIFFERENCES_MAX, DeliberateDifference.ALL, replayCommand);
    }
}
