package io.mandate.election.internal.jobs.rules;

import io.mandate.election.JobRun;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.Times;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The last slots of the schedule that the partitions of all counts have begun, from which a job may catch up without
 * running a slot twice. The skipped slots tell nothing, because each count skips those that another count runs. Pure
 * and immutable.
 *
 * @param claims the slots of the slot records, by the names of the job and its partitions
 */
public record BegunSlots(JobFamily family, Map<String, Instant> claims) {
    /** Returns the last slot that any count has begun. */
    public Optional<Instant> last() {
        return family.counts().values().stream().flatMap(this::of).max(Instant::compareTo);
    }

    /**
     * Returns the time after which a paused partition catches up. The other partitions of its count do not matter,
     * because they have other keys, and an earlier request may have resumed them already.
     */
    public Instant startOf(int count, String partition, JobRecord record, Instant now) {
        Stream<Instant> ofOthers = family.counts().values().stream()
                .filter(other -> other.count() != count)
                .flatMap(this::of);
        Instant paused = record.control().pausedSince().or(family::pausedSince).orElse(now);
        return Stream.concat(ofOthers, of(partition, record)).reduce(paused, Times::later);
    }

    /** Says why the job must not catch up with this record's schedule; empty if it may. */
    public Optional<String> obstacle(JobRecord record) {
        String schedule = record.holder().schedule();
        return last().filter(slot -> ScheduleText.slotsOf(schedule)
                        .filter(next -> !next.apply(slot.minusNanos(1)).equals(slot))
                        .isPresent())
                .map(slot -> "job '" + family.name() + "' cannot catch up, because its last slot " + slot
                        + " is none of the schedule '" + schedule
                        + "', which may have a slot of its own for the same work: resume it without catching up");
    }

    private Stream<Instant> of(PartitionRecords count) {
        return count.records().entrySet().stream().flatMap(each -> of(each.getKey(), each.getValue()));
    }

    /** A run is in the job's record before its claim is written. */
    private Stream<Instant> of(String name, JobRecord record) {
        return Stream.concat(
                Stream.ofNullable(claims.get(name)),
                record.runs().filter(run -> !run.requested()).map(JobRun::slot));
    }
}
