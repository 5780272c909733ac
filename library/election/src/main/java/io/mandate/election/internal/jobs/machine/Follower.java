package io.mandate.election.internal.jobs.machine;

import io.mandate.election.internal.jobs.machine.JobState.FindingHolder;
import io.mandate.election.internal.jobs.machine.JobState.FindingLeader;
import io.mandate.election.internal.jobs.machine.JobState.Following;
import io.mandate.election.internal.jobs.machine.JobState.Follows;
import io.mandate.election.internal.jobs.machine.JobState.Overdue;
import io.mandate.election.internal.jobs.machine.JobState.Polling;
import io.mandate.election.internal.jobs.machine.JobState.Registering;
import io.mandate.election.internal.jobs.machine.JobState.Sight;
import io.mandate.election.internal.jobs.rules.JobRules;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.SlotRecord;
import io.mandate.election.internal.time.Moment;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The transitions of a scheduled job while its candidate is not the leader. Each method returns the next state.
 *
 * <p>The leader may not have this job, as during a rollout, so the follower polls the job's records. It requests a
 * hand-over if the job is overdue and nobody runs it, or if its own schedule differs from the stored one and no leader
 * owns the job. While nothing is overdue, polling costs two reads after each slot, at most every five seconds. Between
 * the slots, the job rests until the {@link Sweep} wakes it.
 */
record Follower(Records records, JobRules rules, Step step) {
    /** How late a slot must be to count as overdue. Even a newly elected leader claims a slot within this time. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    /**
     * The wait before a hand-over request if the leader owns the job; one TTL is added to it. It is longer than
     * {@link #GRACE}, because the leader may have closed the job, but is more likely slow or dead.
     */
    private static final Duration GRACE_OF_HOLDER = Duration.ofSeconds(15);

    private static final Duration FIRST_POLL = Duration.ofSeconds(1);
    private static final Duration BUSY_POLL = Duration.ofSeconds(5);

    /** Polls are rounded up to a multiple of this, so that jobs that are due together share their requests. */
    private static final long GRID_NANOS = 200_000_000;

    JobState begin() {
        return attended(FIRST_POLL);
    }

    JobState poll(Following state) {
        records.setOutdated(false);
        records.readBoth();
        return new Polling(state.overdue(), records.slot());
    }

    JobState answered(Follows state, Records.Answer answer) {
        return switch (state) {
            case FindingLeader finding -> leaderFound(finding, answer.leader());
            case FindingHolder finding -> judge(finding, answer.leader());
            case Polling(Overdue overdue, Optional<SlotRecord> before) ->
                polled(overdue, before.isPresent() && !before.equals(records.slot()));
            case Following _, Registering _ -> polled(state.overdue(), false);
        };
    }

    private JobState polled(Overdue overdue, boolean advanced) {
        if (records.isForgotten()) {
            return attended(BUSY_POLL);
        }
        Instant now = step.now().wallTime();
        JobRecord job = records.current();
        records.report(log -> log.found(job));
        if (records.job().isEmpty()) {
            // Store the job now, so that it exists even if all its candidates are restarted before its first slot.
            records.write(job);
            return new Registering(overdue);
        }
        Optional<Instant> due = rules.dueAt(job, now);
        Duration left = due.map(at -> Duration.between(now, at).plus(GRACE)).orElse(Step.REST_MAX);
        boolean isOverdue = left.isNegative() || left.isZero();
        if (isOverdue || (due.isPresent() && rules.changesSchedule(job))) {
            records.findLeader(step.election);
            return new FindingLeader(overdue, job, isOverdue ? due : Optional.empty());
        }
        if (records.mayBeOutdated()) {
            return attended(FIRST_POLL);
        }
        return attended(advanced ? Collections.max(List.of(left, BUSY_POLL)) : left);
    }

    private JobState leaderFound(FindingLeader state, long leader) {
        JobRecord.Holder holder = state.job().holder();
        FindingHolder next = new FindingHolder(state.overdue(), state.job(), state.due(), leader);
        if (holder.token() == 0 || holder.election().equals(step.election)) {
            return judge(next, leader);
        }
        records.findLeader(holder.election());
        return next;
    }

    /**
     * Decides whether to request a hand-over.
     *
     * @param ofHolders the current leader's token in the election that the job's record names as its holder; 0 if that
     *     election has no leader
     */
    private JobState judge(FindingHolder state, long ofHolders) {
        boolean held = ofHolders != 0 && ofHolders == state.job().holder().token();
        if (held && (state.due().isEmpty() || state.job().progress().running().isPresent())) {
            return attended(BUSY_POLL);
        }
        Moment now = step.now();
        Overdue before = state.overdue();
        Sight sight = new Sight(records.job(), records.slot(), state.leader(), held);
        Moment since = sight.equals(before.sight()) ? before.since() : now;
        boolean waited = now.nanosSince(since) >= (held ? GRACE_OF_HOLDER.plus(step.ttl) : GRACE).toNanos();
        boolean asks = (waited && state.leader() != 0) || (before.requestsHandOver() && !held);
        if (asks && !before.requestsHandOver()) {
            records.report(log -> log.requestsHandOver(state.due().orElse(now.wallTime()), now));
        }
        return new Following(new Overdue(sight, since, asks), step.after(GRACE));
    }

    private JobState attended(Duration pause) {
        return new Following(new Overdue(null, step.now(), false), onGrid(step.afterRest(pause)));
    }

    private static Moment onGrid(Moment time) {
        return time.plusNanos(Math.floorMod(-time.monotonicNanos(), GRID_NANOS));
    }
}
