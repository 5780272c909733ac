package io.mandate.testkit.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.internal.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PreemptionTest {
    private static final long SECOND = 1_000_000_000;

    private final VirtualTime time = new VirtualTime();
    private final VirtualScheduler process = new VirtualScheduler(time, "p");
    private final VirtualScheduler other = new VirtualScheduler(time, "q");
    private final Moment start = process.now();
    private final List<String> ran = new ArrayList<>();

    private void atPoint(int number, Runnable fault) {
        AtomicInteger points = new AtomicInteger();
        process.preemptBy(point -> {
            if (points.incrementAndGet() == number) {
                fault.run();
            }
        });
    }

    private Runnable note(String what) {
        return () -> ran.add(what + " at " + time.nanos() / SECOND + (process.insideLoop() ? " on the loop" : ""));
    }

    private void runATaskBesideOthers() {
        process.execute(() -> {
            process.now();
            note("rest").run();
        });
        process.schedule(SECOND, note("timer"));
        process.deliver(2 * SECOND, note("thread"));
        other.deliver(3 * SECOND, note("other"));
        time.runFor(Duration.ofSeconds(10));
    }

    @Test
    void othersGoOnWhileAProcessIsPausedInATaskWhichThenGoesOnFirst() {
        atPoint(1, () -> process.pauseHere(5 * SECOND));
        runATaskBesideOthers();
        assertThat(ran).containsExactly("other at 3", "rest at 5 on the loop", "thread at 5", "timer at 5 on the loop");
    }

    @Test
    void theThreadsOfAProcessGoOnWhileItsLoopStalls() {
        atPoint(1, () -> process.stallHere(5 * SECOND));
        runATaskBesideOthers();
        assertThat(ran).containsExactly("thread at 2", "other at 3", "rest at 5 on the loop", "timer at 5 on the loop");
    }

    @Test
    void aPauseCanFallBetweenTheReadingsOfTheTwoClocks() {
        atPoint(2, () -> process.pauseHere(5 * SECOND));
        List<Moment> read = new ArrayList<>();
        process.deliver(() -> read.add(process.now()));
        time.runFor(Duration.ofSeconds(1));
        assertThat(read).containsExactly(new Moment(start.monotonicNanos(), start.wallNanos() + 5 * SECOND));
        assertThat(time.nanos()).isEqualTo(5 * SECOND);
    }

    @Test
    void onlyTheTasksOfAProcessArePreempted() {
        process.preemptBy(point -> ran.add(point.name()));
        process.now();
        other.deliver(process::now);
        process.deliver(() -> process.execute(() -> {}));
        time.runFor(Duration.ofSeconds(1));
        assertThat(ran).containsExactly("EFFECT");
    }

    @Test
    void anExceptionOfAnotherProcessEndsTheRunAndPassesThePausedTaskBy() {
        atPoint(1, () -> process.pauseHere(5 * SECOND));
        other.deliver(SECOND, () -> {
            throw new IllegalStateException("of the other");
        });
        assertThatThrownBy(this::runATaskBesideOthers).hasMessage("of the other");
        assertThat(ran).containsExactly("rest at 5 on the loop");
    }

    @Test
    void theMonotonicClockJumpsWithoutTheWallClock() {
        process.setMonotonicForward(SECOND);
        assertThat(process.now()).isEqualTo(new Moment(start.monotonicNanos() + SECOND, start.wallNanos()));
    }
}
