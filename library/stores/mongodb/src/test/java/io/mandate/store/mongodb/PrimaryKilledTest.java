package io.mandate.store.mongodb;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.EmulatedLeases;
import io.mandate.testkit.internal.tools.ElectionFailoverConformance;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Ten rounds, in which the other members notice the death of the primary by themselves. */
@Tag("long")
@Execution(ExecutionMode.SAME_THREAD)
class PrimaryKilledTest extends ElectionFailoverConformance {
    private int killed;

    @Override
    protected LeaseStore connect() {
        return new EmulatedLeases(Shared.records(Shared.SET.address("app"), MongoOptions.TIMEOUT_DEFAULT));
    }

    @Override
    protected int rounds() {
        return 10;
    }

    @Override
    protected Duration patience() {
        return Duration.ofMinutes(3);
    }

    @Override
    protected void killLeader() throws InterruptedException {
        killed = Shared.SET.primary();
        Shared.SET.process(killed).kill();
    }

    @Override
    protected void restartKilled() throws IOException {
        Shared.SET.restart(killed);
    }

    final void oneRound() throws Exception {
        failOverUnderElections(1);
    }

    @Override
    public String product() {
        return Shared.SET.product();
    }
}
