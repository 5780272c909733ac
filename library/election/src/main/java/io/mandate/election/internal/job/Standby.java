package io.mandate.election.internal.job;

import io.mandate.election.internal.schedule.JobRecord;
import io.mandate.election.internal.schedule.JobRules;
import io.mandate.election.internal.schedule.SlotRecord;
import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Watches a job from a candidate that has it and does not lead. If the job is overdue and the leader does nothing about
 * it, the candidate asks for a turn. It also does if its schedule is not the one in force, and no leader has the job.
 * While nothing is overdue, that costs two reads after each slot, at most every five seconds and at least every minute.
 * Runs on the loop.
 */
final class Standby {
    /** A leader that has the job claims a slot sooner, also right after it was elected. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    /** A leader that has taken the job may have closed it since. But more likely its store is slow, or it has died. */
    private static final Duration GRACE_OF_HOLDER = Duration.ofSeconds(15);

    private static final Duration FIRST_LOOK = Duration.ofSeconds(1);
    private static final Duration BUSY_LOOK = Duration.ofSeconds(5);
    private static final Duration LOOK_MAX = Duration.ofMinutes(1);

    /** What has to change if the job is attended to. */
    private record Sight(Optional<JobRecord> job, Optional<SlotRecord> slot, long leader, boolean held) {}

    private final Scheduler loop;
    private final JobRecords records;
    private final JobRules rules;
    private final JobReports reports;
    private final String election;
    private final Duration ttl;
    private final Runnable changed;
    private Scheduler.Timer timer;
    private @Nullable Sight overdue;
    private Moment overdueSince;
    private boolean asks;

    /**
     * Begins to watch.
     *
     * @param election that of this candidate
     * @param changed called when {@link #asksForTurn} has changed
     */
    Standby(Job job, Scheduler loop, String election, Duration ttl, Runnable changed) {
        this.loop = loop;
        this.records = job.records();
        this.rules = job.rules();
        this.reports = job.reports();
        this.election = election;
        this.ttl = ttl;
        this.changed = changed;
        this.overdueSince = loop.now();
        this.timer = loop.schedule(FIRST_LOOK.toNanos(), this::look);
    }

    boolean asksForTurn() {
        return asks;
    }

    void stop() {
        timer.cancel();
        records.abandon();
    }

    private void look() {
        Optional<SlotRecord> before = records.slot();
        records.read(() -> looked(before.isPresent() && !before.equals(records.slot())));
    }

    private void looked(boolean advanced) {
        Instant now = loop.now().wallTime();
        JobRecord job = records.current(now);
        reports.found(job);
        if (records.job().isEmpty()) {
            // The job exists from now on, even if every candidate that has it is restarted before its first slot.
            records.write(job, written -> looked(false));
            return;
        }
        Optional<Instant> due = rules.dueAt(job, now);
        Duration left = due.map(at -> Duration.between(now, at).plus(GRACE)).orElse(LOOK_MAX);
        if (left.isNegative() || left.isZero()) {
            findLeaders(job, due);
        } else if (due.isPresent() && rules.changesSchedule(job)) {
            findLeaders(job, Optional.empty());
        } else {
            attended(Collections.min(List.of(LOOK_MAX, advanced ? Collections.max(List.of(left, BUSY_LOOK)) : left)));
        }
    }

    /**
     * @param due empty if no slot is overdue, and the job only waits for a leader to adopt this candidate's schedule
     */
    private void findLeaders(JobRecord job, Optional<Instant> due) {
        JobRecord.Holder holder = job.holder();
        records.leaderOf(election, leader -> {
            if (holder.token() == 0 || holder.election().equals(election)) {
                judge(job, due, leader, holder.token() != 0 && holder.token() == leader);
            } else {
                records.leaderOf(holder.election(), other -> judge(job, due, leader, holder.token() == other));
            }
        });
    }

    /** @param held whether the term that has taken the job still leads */
    private void judge(JobRecord job, Optional<Instant> due, long leader, boolean held) {
        // A leader of an earlier release takes no job, and only claims slots.
        boolean claimed = records.slot()
                .filter(slot -> slot.finished().isEmpty() && slot.token() == leader)
                .isPresent();
        if (claimed || (held && (due.isEmpty() || job.progress().running().isPresent()))) {
            attended(BUSY_LOOK);
            return;
        }
        Moment now = loop.now();
        Sight sight = new Sight(records.job(), records.slot(), leader, held);
        if (!sight.equals(overdue)) {
            overdue = sight;
            overdueSince = now;
        }
        boolean waited = now.nanosSince(overdueSince) >= (held ? GRACE_OF_HOLDER.plus(ttl) : GRACE).toNanos();
        boolean asking = (waited && leader != 0) || (asks && !held);
        if (asking && !asks) {
            reports.asksForTurn(due.orElse(now.wallTime()), now);
        }
        lookAgain(asking, GRACE);
    }

    private void attended(Duration pause) {
        overdue = null;
        lookAgain(false, pause);
    }

    private void lookAgain(boolean asking, Duration pause) {
        timer = loop.schedule(pause.toNanos(), this::look);
        if (asking != asks) {
            asks = asking;
            changed.run();
        }
    }
}
