package io.mandate.election.internal.jdbc.turns;

import static org.assertj.core.api.Assertions.assertThat;

import io.mandate.election.internal.jdbc.turns.Turns.Advice;
import io.mandate.election.internal.jdbc.turns.Turns.Bounds;
import io.mandate.election.internal.jdbc.turns.Turns.Progress;
import org.junit.jupiter.api.Test;

/** When a turn gives way. {@code JobsOnOnePoolTest} has the ordinary turns, on real threads. */
class TurnsTest {
    private record Job(String name, String term, int connections) implements Turns.Run<Job> {
        @Override
        public boolean hasTerm() {
            return true;
        }

        @Override
        public boolean waitsFor(Job other) {
            return false;
        }
    }

    private final Turns<Job> turns = new Turns<>();
    private final Job holder = job("holder");
    private final Job second = job("second");
    private final Job third = job("third");
    private Bounds bounds = Bounds.ofPool(4);

    private static Job job(String name) {
        return new Job(name, "shop", 1);
    }

    private static long seconds(int count) {
        return count * 1_000_000_000L;
    }

    private Advice ask(Job job, Progress progress, int second) {
        turns.ask(job, bounds, progress, seconds(second));
        return poll(job, second);
    }

    private Advice poll(Job job, int second) {
        return turns.poll(job, seconds(second));
    }

    @Test
    void oneMoreRunBeginsAfterThirtySecondsAndTwoConnectionsStayFree() {
        ask(holder, Progress.NOT_BEGUN, 0);
        ask(second, Progress.NOT_BEGUN, 0);
        ask(third, Progress.NOT_BEGUN, 0);

        assertThat(poll(second, 29)).isEqualTo(Advice.WAIT);
        assertThat(poll(second, 30)).isEqualTo(Advice.GO_BESIDE);
        assertThat(poll(third, 59)).isEqualTo(Advice.WAIT);
        assertThat(poll(third, 60)).isEqualTo(Advice.LOOK);
        assertThat(poll(third, 60)).isEqualTo(Advice.WARN);
        assertThat(poll(third, 600)).isEqualTo(Advice.WAIT);
    }

    @Test
    void aRunThatHasBegunGetsTheExtraTurnAndKeepsItBetweenItsPieces() {
        ask(holder, Progress.NOT_BEGUN, 0);
        ask(second, Progress.NOT_BEGUN, 0);
        ask(third, Progress.HAS_HAD_TURN, 1);

        assertThat(poll(second, 30)).isEqualTo(Advice.WAIT);
        assertThat(poll(third, 30)).isEqualTo(Advice.GO_BESIDE);
        turns.giveBack(third, seconds(31));
        assertThat(poll(second, 31)).isEqualTo(Advice.WAIT);
        assertThat(ask(third, Progress.HAS_HAD_TURN, 32)).isEqualTo(Advice.GO);
        turns.leave(third, seconds(33));
        assertThat(poll(second, 33)).isEqualTo(Advice.GO);
    }

    @Test
    void theShareHoldsAgainOnceAnOrdinaryTurnIsReturned() {
        ask(holder, Progress.NOT_BEGUN, 0);
        ask(second, Progress.NOT_BEGUN, 30);
        ask(third, Progress.NOT_BEGUN, 30);

        turns.leave(holder, seconds(31));

        assertThat(turns.holders()).containsExactly(second);
        assertThat(poll(third, 31)).isEqualTo(Advice.WAIT);
    }

    @Test
    void aHoldersSecondConnectionCounts() {
        ask(new Job("nested", "shop", 2), Progress.NOT_BEGUN, 0);

        assertThat(ask(second, Progress.NOT_BEGUN, 30).hasTurn()).isFalse();
    }

    @Test
    void aChosenLimitDoesNotGiveWay() {
        bounds = Bounds.chosen(1);
        ask(holder, Progress.NOT_BEGUN, 0);

        assertThat(ask(second, Progress.NOT_BEGUN, 30).hasTurn()).isFalse();
        assertThat(poll(second, 60)).isEqualTo(Advice.WARN);
    }

    @Test
    void newTermsLookForTheirPredecessorsOneAtATime() {
        Job one = new Job("one", "partition 1", 1);
        Job two = new Job("two", "partition 2", 1);
        ask(holder, Progress.NOT_BEGUN, 0);

        assertThat(ask(one, Progress.NOT_BEGUN, 0)).isEqualTo(Advice.WAIT);
        assertThat(ask(second, Progress.NOT_BEGUN, 1)).isEqualTo(Advice.WAIT);
        assertThat(poll(one, 1)).isEqualTo(Advice.LOOK);
        assertThat(ask(two, Progress.NOT_BEGUN, 1)).isEqualTo(Advice.WAIT);
        turns.hasLooked(one);
        assertThat(poll(one, 2)).isEqualTo(Advice.WAIT);
        assertThat(poll(two, 2)).isEqualTo(Advice.LOOK);
    }
}
