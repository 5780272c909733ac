package io.mandate.election;

import static io.mandate.election.VirtualFleet.SECONDLY;
import static io.mandate.election.VirtualFleet.seconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.store.Entry;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A store loses the last writes of a job, as in a failover to an asynchronous standby. In virtual time. */
class StoreRollbackTest {
    private final VirtualFleet fleet = new VirtualFleet();

    @AfterEach
    void close() {
        fleet.close();
    }

    @ParameterizedTest
    @CsvSource({"SKIP, true", "SKIP, false", "CATCH_UP, true", "CATCH_UP, false"})
    void aLivingLeaderRepeatsNoneOfItsSlotsAndSaysSo(MissedRuns policy, boolean losesTerm) {
        fleet.join("a").schedule(SECONDLY).name("mail").missedRuns(policy).start(fleet.work("mail"));
        fleet.time.runFor(Duration.ofMillis(3_500));
        List<Entry> replicated = fleet.store.entries("mandate/");
        fleet.time.runFor(Duration.ofSeconds(5));

        replicated.forEach(entry -> fleet.store.operatorWrites(entry.key(), entry.value()));
        if (losesTerm) {
            fleet.store.leases().forEach(fleet.store::operatorRevokes);
        }
        fleet.time.runFor(Duration.ofSeconds(12));

        assertThat(fleet.slotsOf("mail")).isEqualTo(seconds(1, 20));
        assertThat(fleet.log.of("schedule-record-went-back"))
                .singleElement()
                .asString()
                .contains("ran=2026-01-01T00:00:08Z", "stored=2026-01-01T00:00:03Z");
    }

    @Test
    void aLeaderThatHasRepeatedARunOfADeadOneDoesNotRepeatItAgain() {
        Schedule seldom = Schedule.fixedRate(Duration.ofSeconds(30));
        fleet.join("a")
                .schedule(seldom)
                .name("mail")
                .missedRuns(MissedRuns.CATCH_UP)
                .start((term, slot) -> fleet.process("a").kill());
        fleet.runUntil(31);
        List<Entry> replicated = fleet.store.entries("mandate/");
        fleet.join("b")
                .schedule(seldom)
                .name("mail")
                .missedRuns(MissedRuns.CATCH_UP)
                .start(fleet.work("mail"));
        fleet.runUntil(45);

        replicated.forEach(entry -> fleet.store.operatorWrites(entry.key(), entry.value()));
        fleet.store.leases().forEach(fleet.store::operatorRevokes);
        fleet.runUntil(61);

        assertThat(fleet.slotsOf("mail")).containsExactly(30L, 60L);
    }
}
