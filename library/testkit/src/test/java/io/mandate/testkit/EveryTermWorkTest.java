package io.mandate.testkit;

import static io.mandate.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.Election;
import io.mandate.election.ElectionHealth;
import io.mandate.election.LeaderSchedule;
import io.mandate.election.Schedule;
import io.mandate.election.Term;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@Timeout(60)
@ExtendWith(ElectionExtension.class)
class EveryTermWorkTest {
    private final BlockingQueue<Term> terms = new LinkedBlockingQueue<>();

    @Test
    void theTermOutlastsTheWorkAndTheLastSchedule(PausableStore store) throws Exception {
        try (Election election = Election.on(store).name("e").join()) {
            LeaderSchedule schedule =
                    election.schedule(Schedule.fixedRate(Duration.ofDays(1))).start((term, slot) -> {});
            eventually("it leads", () -> election.health().state() == ElectionHealth.State.LEADING);
            election.runInEveryTerm(terms::add);
            Term first = terms.take();

            schedule.close();

            assertThat(first.remaining()).isPositive();
            election.resign();
            assertThat(terms.take().token()).isGreaterThan(first.token());
            assertThatThrownBy(() -> election.runInEveryTerm(terms::add)).hasMessageContaining("already");
        }
    }

    @Test
    void workThatDoesNotFinishIsInterruptedWithinItsTerm(PausableStore store) throws Exception {
        CompletableFuture<Duration> remaining = new CompletableFuture<>();
        Election election =
                Election.on(store).name("e").drainTimeout(Duration.ofMillis(50)).join();
        election.runInEveryTerm(term -> {
            terms.add(term);
            try {
                new CountDownLatch(1).await();
            } finally {
                remaining.complete(term.remaining());
            }
        });
        terms.take();

        election.close();

        assertThat(remaining.getNow(Duration.ZERO)).isPositive();
    }
}
