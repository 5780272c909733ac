package io.mandate.election.internal.jobs.machine;

import io.mandate.election.internal.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Periodically picks the resting jobs that must read their records again. A job rests, sending no requests, until it is
 * due, so an idle candidate's requests do not grow with the number of its jobs. Three things end a rest early:
 *
 * <ul>
 *   <li>The job's listing has changed. A leader follows the listings all the time, and a sweep reads them all with one
 *       request.
 *   <li>The wall clock was set, or the machine was suspended. A sweep sees that without a request.
 *   <li>It is the job's turn. Each sweep takes a few jobs, because the writer of a change may have died before it wrote
 *       the listing.
 * </ul>
 */
final class Sweep {
    private static final Duration LEADERS_PERIOD = Duration.ofSeconds(30);
    private static final Duration FOLLOWERS_PERIOD = Duration.ofMinutes(1);
    private static final int TURNS_MAX = 10;

    /** How far the wall clock may drift from a job's timer before the timer is reset. A run can be this late. */
    private static final long SKEW_NANOS_MAX = 100_000_000;

    private final Collection<Job> jobs;
    private final Step step;
    private Duration period = FOLLOWERS_PERIOD;
    private @Nullable Moment wakeAt;
    private long sweeps;

    /** @param jobs a view of the open jobs */
    Sweep(Collection<Job> jobs, Step step) {
        this.jobs = jobs;
        this.step = step;
    }

    /** Restarts the sweep's period, because all jobs read their records anyway when a term begins or ends. */
    void termChanged(boolean leads) {
        period = leads ? LEADERS_PERIOD : FOLLOWERS_PERIOD;
        wakeAt = null;
    }

    /** Returns the time of the next sweep, and plans one if there is none. Null without jobs. */
    @Nullable
    Moment plan() {
        if (jobs.isEmpty()) {
            wakeAt = null;
        } else if (wakeAt == null) {
            wakeAt = step.after(period);
        }
        return wakeAt;
    }

    /** Returns the jobs that have to read their records now, which are none unless a sweep is due. */
    List<Job> advance() {
        if (!step.isDue(wakeAt)) {
            return List.of();
        }
        Moment next = step.after(period);
        wakeAt = next;
        sweeps++;
        List<Job> resting = jobs.stream()
                .filter(job -> job.restsBeyond(next))
                .sorted(Comparator.comparingLong(job -> job.lastTurn))
                .toList();
        if (resting.size() > TURNS_MAX) {
            step.add(new JobsEffect.ReadListings());
        }
        List<Job> outdated = new ArrayList<>(resting.subList(0, Math.min(resting.size(), TURNS_MAX)));
        outdated.forEach(job -> job.lastTurn = sweeps);
        jobs.stream().filter(job -> job.lastTurn != sweeps && isSkewed(job)).forEach(outdated::add);
        return outdated;
    }

    private boolean isSkewed(Job job) {
        Moment timer = job.restsUntil();
        Moment now = step.now();
        return timer != null && Math.abs(timer.wallNanos() - now.wallNanos() - timer.nanosSince(now)) > SKEW_NANOS_MAX;
    }
}
