package io.mandate.server.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StallTimerTest {
    private static final long STEP = 250;
    private static final long LIMIT = 4 * STEP;

    private final AtomicLong task = new AtomicLong();
    private long now;

    private void poll(StallTimer timer, int times, long apartNanos) {
        for (int i = 0; i < times; i++) {
            now += apartNanos;
            timer.poll(now);
        }
    }

    @Test
    void aThreadIsStuckFromTheLimitUntilItsTaskEnds() {
        StallTimer timer = new StallTimer(task::get, STEP);
        poll(timer, 4, STEP);
        assertThat(timer.isStuck(LIMIT)).isFalse();
        poll(timer, 1, STEP);
        assertThat(timer.isStuck(LIMIT)).isTrue();
        task.incrementAndGet();
        poll(timer, 1, STEP);
        assertThat(timer.isStuck(LIMIT)).isFalse();
    }

    @Test
    void aPauseOfTheWholeProcessIsNoStall() {
        StallTimer timer = new StallTimer(task::get, STEP);
        poll(timer, 3, 1_000 * LIMIT);
        assertThat(timer.isStuck(LIMIT)).isFalse();
    }

    @Test
    void anIdleThreadIsNeverStuck() {
        StallTimer timer = new StallTimer(() -> Watched.IDLE, STEP);
        poll(timer, 100, STEP);
        assertThat(timer.isStuck(LIMIT)).isFalse();
    }

    @Test
    void aThreadThatWorksIsNotBlockedButItsTaskMustEnd() {
        StallTimer timer = new StallTimer(
                new Watched() {
                    @Override
                    public long task() {
                        return 0;
                    }

                    @Override
                    public Thread thread() {
                        return Thread.currentThread();
                    }
                },
                STEP);
        poll(timer, 40, STEP);
        assertThat(timer.isStuck(LIMIT)).isFalse();
        poll(timer, 1, STEP);
        assertThat(timer.blockedNanos()).isLessThan(LIMIT);
        assertThat(timer.isStuck(LIMIT)).isTrue();
    }
}
