package io.mandate.election.internal.jobs.triggers;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.internal.jobs.triggers.ThreadQueue.Place;
import io.mandate.election.internal.jobs.triggers.ThreadQueue.Step;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ThreadQueueTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private long nanos;
    private final ThreadQueue queue = new ThreadQueue(() -> nanos);

    private void pass(Duration time) {
        nanos += time.toNanos();
    }

    private Place submit(Duration slowAfter) {
        Place place = queue.add(slowAfter);
        queue.submitted(place);
        return place;
    }

    private Place working(Duration slowAfter) {
        Place place = submit(slowAfter);
        assertThat(queue.next(place, true)).isEqualTo(Step.WORK);
        return place;
    }

    @Test
    void aRunPassesAnotherOneOnlyOnceThatIsSlow() {
        working(HOUR);
        Place waiting = submit(MINUTE);

        pass(HOUR.minusSeconds(1));
        assertThat(queue.next(waiting, false)).isEqualTo(Step.WAIT);
        pass(Duration.ofSeconds(1));
        assertThat(queue.next(waiting, false)).isEqualTo(Step.PASS);
    }

    @Test
    void anyOtherTaskHasFiveMinutesFromTheEndOfTheLastRun() {
        Place earlier = working(HOUR);
        Place waiting = submit(MINUTE);
        pass(Duration.ofMinutes(30));
        queue.leave(earlier);

        pass(Duration.ofSeconds(299));
        assertThat(queue.next(waiting, false)).isEqualTo(Step.WAIT);
        pass(Duration.ofSeconds(1));
        assertThat(queue.next(waiting, false)).isEqualTo(Step.PASS);
    }

    @Test
    void runsThatOvertakeOnAnotherThreadNeitherBlockNorExcuseTheWait() {
        Place waiting = submit(MINUTE);
        pass(Duration.ofMinutes(4));
        queue.leave(working(HOUR));
        working(HOUR);
        pass(MINUTE);

        assertThat(queue.next(waiting, false)).isEqualTo(Step.PASS);
    }

    @Test
    void aRunThatHasWonTheRaceToTheSchedulerIsAhead() {
        Place loser = queue.add(MINUTE);
        working(HOUR);
        queue.submitted(loser);
        pass(Duration.ofMinutes(30));

        assertThat(queue.next(loser, false)).isEqualTo(Step.WAIT);
    }

    @Test
    void runsPassOneAtATimeUntilTheSchedulerGoesOn() {
        Place first = submit(HOUR);
        pass(ThreadQueue.OTHER_TASK_SLOW);
        Place second = submit(HOUR);
        assertThat(queue.next(first, false)).isEqualTo(Step.PASS);
        assertThat(queue.confirm()).isTrue();

        assertThat(queue.next(second, false)).isEqualTo(Step.WAIT);
        queue.leave(first);
        assertThat(queue.next(second, false)).isEqualTo(Step.PASS);
        assertThat(queue.confirm()).isFalse();

        assertThat(queue.schedulerGoesOn()).isTrue();
        Place third = submit(HOUR);
        assertThat(queue.next(third, false)).isEqualTo(Step.WAIT);
        assertThat(queue.next(third, true))
                .as("the scheduler's thread waits for the run that has passed")
                .isEqualTo(Step.WAIT);
        queue.leave(second);
        assertThat(queue.next(third, false)).isEqualTo(Step.WAIT);
        assertThat(queue.next(third, true)).isEqualTo(Step.WORK);
    }

    @Test
    void aRunWithAThreadOfItsOwnDoesNotWaitForOneThatHasPassed() {
        working(MINUTE);
        Place blocked = submit(HOUR);
        pass(MINUTE);
        assertThat(queue.next(blocked, false)).isEqualTo(Step.PASS);

        assertThat(queue.next(submit(MINUTE), true)).isEqualTo(Step.WORK);
    }

    @Test
    void aRunThatMayNotPassAsksAgainAfterAPause() {
        working(MINUTE);
        Place waiting = submit(MINUTE);
        pass(MINUTE);
        assertThat(queue.next(waiting, false)).isEqualTo(Step.PASS);

        queue.postpone(waiting);
        assertThat(queue.next(waiting, false)).isEqualTo(Step.WAIT);
        pass(Duration.ofSeconds(5));
        assertThat(queue.next(waiting, false)).isEqualTo(Step.PASS);
    }
}
