package io.mandate.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.outbox.internal.table.Claim;
import io.mandate.outbox.internal.table.Claims;
import io.mandate.outbox.internal.table.Outcomes;
import io.mandate.outbox.internal.table.State;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PausesTest {
    private static Claim claim(int failures, long ageMillis) {
        return new Claim("id", failures + 1, failures, 0, ageMillis, null);
    }

    @Test
    void aServiceThatIsDownGetsSixCallsAMinuteAndAllOnceItIsBack() {
        Lane lane = new Lane(Handler.of("mail", String.class, (_, _) -> {}), State.FRESH);
        lane.mayHaveMore(0);
        int calls = 0;
        long now = 0;
        for (; now < TimeUnit.HOURS.toNanos(1); now += Math.max(1, lane.nanosUntilReady(now))) {
            int count = lane.wanted(4).count();
            lane.claimed(new Claims.Claimed(Collections.nCopies(count, claim(0, 0)), 0, true), now);
            for (int call = 0; call < count; call++, calls++) {
                lane.failed(now);
            }
        }
        assertThat(calls).isBetween(360, 380);

        lane.serviceWorks();
        assertThat(lane.wanted(4).count()).isEqualTo(4);
    }

    @Test
    void pausesGrowAndTheLastCallBeginsWithinTheWindow() {
        List<Long> pauses = new ArrayList<>();
        long age = 0;
        for (Outcomes.Next next;
                (next = Retries.afterFailure(claim(pauses.size(), age), Duration.ZERO, new IOException())).state()
                        == State.RETRY;
                age += next.pause().toMillis()) {
            pauses.add(next.pause().toMillis());
        }

        assertThat(pauses.subList(0, 11)).isSorted();
        assertThat(Duration.ofMillis(age)).isBetween(Duration.ofHours(22), Duration.ofHours(23));
    }
}
