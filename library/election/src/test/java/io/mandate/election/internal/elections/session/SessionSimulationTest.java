package io.mandate.election.internal.elections.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Invariants E3 and E4, for many seeds. */
class SessionSimulationTest {
    private static final int SEEDS = 2_000;

    @Test
    void theHolderNeverSeesTimeLeftOfALeaseThatTheStoreHasEnded() {
        long checks = 0;
        long ends = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            SessionSimulation simulation = new SessionSimulation(seed, SessionSimulation.Counting.FROM_THE_REQUEST);
            simulation.run();
            assertThat(simulation.broken).as("seed %d", seed).isNull();
            checks += simulation.checksWhileHeld;
            ends += simulation.ends;
        }
        assertThat(checks).as("checks of a deadline with time left").isGreaterThan(1_000L * SEEDS);
        assertThat(ends).as("leases that ended").isGreaterThan(5L * SEEDS);
    }

    @Test
    void aDeadlineCountedFromTheAnswerIsCaught() {
        int caught = 0;
        for (long seed = 1; seed <= 100; seed++) {
            SessionSimulation simulation = new SessionSimulation(seed, SessionSimulation.Counting.FROM_THE_ANSWER);
            simulation.run();
            caught += simulation.broken == null ? 0 : 1;
        }
        assertThat(caught).as("of 100 seeds").isGreaterThan(10);
    }
}
