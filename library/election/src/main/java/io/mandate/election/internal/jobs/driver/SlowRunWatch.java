package io.mandate.election.internal.jobs.driver;

import io.mandate.election.internal.jobs.rules.Undone;
import io.mandate.election.internal.time.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports once that a run has become {@linkplain io.mandate.election.JobProgress.Running#slowAt slow}. Confined to the
 * loop.
 */
final class SlowRunWatch {
    private final JobReports reports;
    private final Scheduler loop;
    private final RunClock clock;
    private final Supplier<String> where;
    private final Runnable whenSlow;
    private final Optional<Duration> slowAfter;
    private Scheduler.@Nullable Timer timer;

    /** @param where gives the top of the stack of the run's thread */
    SlowRunWatch(JobReports reports, Scheduler loop, RunClock clock, Supplier<String> where, Runnable whenSlow) {
        this.whenSlow = whenSlow;
        this.reports = reports;
        this.loop = loop;
        this.clock = clock;
        this.where = where;
        this.slowAfter = clock.slowAfter();
    }

    /** Starts to watch, or checks again. The start of the work and of its piece may have moved since the last check. */
    void check() {
        Instant now = loop.now().wallTime();
        Instant since = slowAfter.isPresent()
                ? clock.run().began()
                : clock.pieces().position().since().orElse(now);
        Duration left = Duration.between(
                now, (clock.hasBegunWork() ? since : now).plus(slowAfter.orElse(Undone.FIRST_PIECES_MAX)));
        if (left.isNegative() || left.isZero()) {
            reports.slow(clock.run(), clock.pieces().position(), where.get());
            whenSlow.run();
        } else {
            timer = loop.schedule(
                    TimeUnit.SECONDS.toNanos(Math.min(left.toSeconds() + 1, TimeUnit.DAYS.toSeconds(1))), this::check);
        }
    }

    void stop() {
        if (timer != null) {
            timer.cancel();
        }
    }
}
