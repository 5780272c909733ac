import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.mandate.election.Election;
import io.mandate.election.schedule.LeaderSchedule;
import io.mandate.election.schedule.Missed;
import io.mandate.election.schedule.Schedule;
import io.mandate.election.schedule.ScheduledWork;
import io.mandate.verify.api.Example;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.concurrent.CompletableFuture;

public class WorkByTheClock extends Example {
    @Override
    public void run() throws Exception {
        ZoneId zone = ZoneId.of("UTC");
        CompletableFuture<Instant> ran = new CompletableFuture<>();
        ScheduledWork work = (term, slot) -> ran.complete(slot);
        Election election = Election.on(store).name("nightly").join();
        try (LeaderSchedule nightly =
// As printed in docs/guides/elections.md:
LeaderSchedule.start(store, election, Schedule.cron("0 3 * * *", zone), Missed.CATCH_UP, work)
// End of the printed text.
        ) {
            await(() -> election.leader().join().isPresent());
        }
        assertThrows(IllegalStateException.class, election::lead);

        Election other = Election.on(store).name("often").join();
        Schedule often = Schedule.fixedRate(Duration.ofMillis(100));
        try (LeaderSchedule schedule = LeaderSchedule.start(store, other, often, Missed.SKIP, work)) {
            assertThat(ran.get().toEpochMilli() % 100).isZero();
        }
    }
}
