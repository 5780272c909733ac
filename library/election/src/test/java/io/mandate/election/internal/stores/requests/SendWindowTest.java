package io.mandate.election.internal.stores.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.internal.time.Moment;
import org.junit.jupiter.api.Test;

class SendWindowTest {
    private static final long MILLI = 1_000_000;

    private final SendWindow window =
            new SendWindow(new SendWindow.Limits(100, 100, 1_000, 30 * MILLI, 300 * MILLI), new Latency());

    private static Moment at(long millis) {
        return new Moment(0, 0).plusNanos(millis * MILLI);
    }

    @Test
    void roomThatWasNeverUsedDoesNotSurviveALateAnswer() {
        window.answered(window.sent(1, at(0)), at(1_500));
        assertThat(window.room(at(1_500))).isEqualTo(1);
    }

    @Test
    void oneLateAnswerHalvesAFullWindowAtMost() {
        window.answered(window.sent(100, at(0)), at(1_500));
        assertThat(window.room(at(1_500))).isEqualTo(50);
    }

    @Test
    void aStoreThatHasStalledIsSentLittleMoreUntilItAnswers() {
        Moment start = new Moment(0, 0);
        SendWindow stalling = new SendWindow(new SendWindow.Limits(16, 100, 1_600, 10, 100), new Latency());
        stalling.answered(stalling.sent(2, start), start.plusNanos(1));
        stalling.sent(2, start.plusNanos(2));

        assertThat(stalling.room(start.plusNanos(100))).isGreaterThan(16);
        assertThat(stalling.room(start.plusNanos(103))).isEqualTo(2);
    }
}
