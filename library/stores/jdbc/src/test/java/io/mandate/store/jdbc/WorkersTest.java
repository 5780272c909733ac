package io.mandate.store.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Workers that never end, with a timeout of a second. */
class WorkersTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final Workers workers = new Workers(4, SECOND);

    private int startAllAt(long seconds) {
        int started = 0;
        for (; workers.mayStart(seconds * SECOND); started++) {
            workers.start(seconds * SECOND);
        }
        return started;
    }

    @Test
    void anOutageOfADayLeavesThreadsToRecoverWith() {
        int started = 0;
        for (long seconds = 0; seconds < TimeUnit.DAYS.toSeconds(1); seconds++) {
            started += startAllAt(seconds);
        }
        assertThat(started).isBetween(20, 35);

        workers.answered();

        assertThat(startAllAt(TimeUnit.DAYS.toSeconds(2))).isEqualTo(4);
    }

    @Test
    void threadsThatHangAreBounded() {
        int started = 0;
        for (long seconds = 0; seconds < 100; seconds++) {
            started += startAllAt(seconds);
            workers.answered();
        }

        assertThat(started).isEqualTo(Workers.THREADS_MAX);
    }
}
