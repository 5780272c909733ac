package io.mandate.election;

import static io.mandate.election.VirtualFleet.HOURLY;
import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.internal.elections.candidate.ElectionDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A candidate with a listener that never campaigns is named in the log, and no other candidate is. */
class IdleListenerTest {
    private final List<String> leaders = new ArrayList<>();
    private final TermListener listener = new TermListener() {
        @Override
        public void began(Term term) {
            leaders.add(term.candidate());
        }
    };

    @Test
    void onlyACandidateWhoseListenerCanNeverBeCalledIsWarnedOf() {
        try (VirtualFleet fleet = new VirtualFleet();
                LoggedLines log = LoggedLines.of(ElectionDriver.class)) {
            fleet.join("idle", builder -> builder.listener(listener));
            fleet.join("observer");
            fleet.join("closed", builder -> builder.listener(listener)).closeAsync();
            Election later = fleet.join("campaigns", builder -> builder.listener(listener));
            fleet.join("delayed", builder -> builder.listener(listener))
                    .schedule(HOURLY)
                    .initialDelay(Duration.ofDays(1))
                    .start((term, slot) -> {});
            fleet.runUntil(1);
            later.runInEveryTerm(term -> {});
            fleet.runUntil(600);

            assertThat(leaders).containsExactly("campaigns");
            assertThat(log.all()).singleElement().asString().contains("candidate=idle", "runInEveryTerm");
        }
    }
}
