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
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PausesTest {
    private static Claim claim(int failures, long ageMillis) {
        return new Claim("id", failures + 1, failures, 0, ageMillis, null);
    }

    @Test
    void aServiceThatIsDownGetsSixCallsAMinuteAndAllOnceItIsBack() {
        Lane lane = new Lane(Handler.of("mail", String.class, (_, _) -> {}), State.FRESH, new Random(1));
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
        assertThat(calls).isBetween(360, 390);

        lane.serviceWorks();
        assertThat(lane.wanted(4).count()).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void goodMessagesBetweenBadOnesWithTheSameDueTimeAreFound(long seed) {
        List<Boolean> areGood = new ArrayList<>(
                IntStream.range(0, 210).mapToObj(number -> number / 30 % 2 == 1).toList());
        Lane lane = new Lane(Handler.of("mail", String.class, (_, _) -> {}), State.FRESH, new Random(seed));
        long now = 0;
        for (; areGood.contains(true); now += Math.max(0, lane.nanosUntilReady(now))) {
            Claims.Wanted wanted = lane.wanted(1);
            int position = wanted.newestFirst() ? areGood.size() - 1 : wanted.skipped();
            boolean exists = position < areGood.size();
            lane.claimed(new Claims.Claimed(exists ? List.of(claim(0, 0)) : List.of(), 0, exists), now);
            if (!exists) {
                now += TimeUnit.SECONDS.toNanos(1);
            } else if (areGood.remove(position)) {
                lane.serviceWorks();
            } else {
                lane.failed(now);
            }
            lane.saw(0, 0, now);
        }
        assertThat(Duration.ofNanos(now)).isLessThan(Duration.ofMinutes(1));
    }

    @Test
    void pausesGrowAndTheLastCallBeginsWithinTheWindow() {
        List<Long> pauses = new ArrayList<>();
        long age = 0;
        while (true) {
            Outcomes.Next next = Retries.afterFailure(claim(pauses.size(), age), Duration.ZERO, new IOException());
            if (next.state() == State.DEAD) {
                break;
            }
            pauses.add(next.pause().toMillis());
            age += next.pause().toMillis();
        }

        assertThat(pauses.subList(0, 11)).isSorted();
        assertThat(Duration.ofMillis(age)).isBetween(Duration.ofHours(22), Duration.ofHours(23));
    }
}
