package io.mandate.server.meter;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SummaryTest {
    private long seconds;
    private final Summary summary = new Summary(() -> TimeUnit.SECONDS.toNanos(seconds));

    @Test
    void theMaximumIsKeptForAtLeastAMinuteAndAtMostTwo() {
        seconds = 59;
        summary.observe(3);
        seconds = 119;
        summary.observe(1);
        assertThat(summary.recentMax()).isEqualTo(3);
        seconds = 120;
        assertThat(summary.recentMax()).isEqualTo(1);
        summary.observe(2);
        seconds = 240;
        assertThat(summary.recentMax()).isZero();

        StringBuilder text = new StringBuilder();
        summary.append(text, "pause", Labels.NONE);
        assertThat(text).hasToString("pause_count 3\npause_sum 6\n");
    }
}
