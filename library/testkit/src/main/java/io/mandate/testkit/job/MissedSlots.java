package io.mandate.testkit.job;

import io.mandate.election.MissedRuns;
import io.mandate.election.Run;
import io.mandate.election.RunWork;
import io.mandate.election.Term;
import io.mandate.testkit.internal.StoppedTerm;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.function.ThrowingConsumer;

/**
 * Runs a job's missed slots in a row, as a leader does after an outage. Only the user's assertion judges the effect,
 * because a correct job may read the clock, or ignore its slot.
 *
 * @param activate receives the instance to which steps on other threads are attributed
 */
record MissedSlots(CheckedJob job, Duration period, Consumer<@Nullable Instance> activate) {
    /** The slots of an outage of three periods, and the one that is due. */
    private static final int COUNT = 4;

    MissedSlots {
        if (period.toMillis() < 1) {
            throw new IllegalArgumentException(
                    "a period of " + period + " is below 1 ms: give the time between two slots");
        }
        if (job.missedRuns != MissedRuns.CATCH_UP) {
            throw new IllegalArgumentException("job '" + job.name + "' has missedRuns = " + job.missedRuns
                    + ", so it does not run each missed slot: set missedRuns to CATCH_UP, which a job that keeps"
                    + " @Scheduled does not have, or leave out this check");
        }
    }

    void run(Executable setUp, ThrowingConsumer<List<Instant>> assertion) throws InterruptedException {
        RunWork work = job.newWork();
        Trials.runSetUp(job, setUp);
        // The slots are new in each check, because a guard skips a slot that it has recorded.
        Instant latest = Instant.ofEpochMilli(CheckedJob.nextMillis());
        List<Instant> slots = IntStream.rangeClosed(1, COUNT)
                .mapToObj(number -> latest.minusMillis((COUNT - number) * period.toMillis()))
                .toList();
        Term term = StoppedTerm.of(job.terms.get());
        for (Instant slot : slots) {
            Instance leader = new Instance(Position.NEVER, false);
            activate.accept(leader);
            leader.start(work, new Run(term, job.name, slot, 1, false));
            Throwable failure = leader.awaitEnd();
            if (failure != null) {
                throw new AssertionError(
                        "job '" + job.name + "' does not complete the missed slot " + slot + "\n  " + failure, failure);
            }
        }
        activate.accept(null);
        try {
            assertion.accept(slots);
        } catch (Throwable wrong) {
            throw new AssertionError(
                    "job '" + job.name + "' has the wrong effect if its slots " + slots
                            + " run now, as after an outage." + " If it reads the clock, use the slot instead\n  "
                            + wrong,
                    wrong);
        }
    }
}
