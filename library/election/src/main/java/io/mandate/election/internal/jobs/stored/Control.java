package io.mandate.election.internal.jobs.stored;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The part of a {@link JobRecord} that operators change: pauses, a request to run the job now, and requests to retry
 * unfinished slots. Times are by the operators' clocks.
 *
 * @param pauses the pauses whose skipped slots no leader has counted yet, in order. Only the last may be open-ended
 * @param requested when an operator requested a run that has not begun yet; empty if no request is pending
 * @param retries the requests to retry a slot that no leader has processed
 * @param shared the latest request for all partitions; in a partition's record, the latest that has reached it
 */
public record Control(
        List<Pause> pauses, Optional<Instant> requested, List<Retry> retries, Optional<SharedRequest> shared) {
    public static final Control NONE = new Control(List.of(), Optional.empty(), List.of(), Optional.empty());

    private static final Pause PROBE = new Pause(Instant.EPOCH, Optional.of(Instant.EPOCH));

    /** The limit of pauses that no leader has processed. A further pause extends the last one. */
    static final int PAUSES_MAX = 16;

    /**
     * A period in which no slot runs.
     *
     * @param from exclusive; 1970 if the stored record does not say
     * @param until inclusive; empty until the job is resumed
     */
    public record Pause(Instant from, Optional<Instant> until) {}

    /** A request to run an unfinished slot again. */
    public record Retry(Instant slot, Instant asked) {}

    /**
     * A request to run all partitions of a count. It is stored before any partition gets it, so that requests which
     * coincide, or follow one that has failed midway, agree on its slot.
     *
     * @param count 1 in the record of a partition that was asked alone
     * @param isDelivered whether each partition has got the request
     */
    public record SharedRequest(Instant slot, int count, boolean isDelivered) {
        public static SharedRequest alone(Instant slot) {
            return new SharedRequest(slot, 1, true);
        }

        public boolean isAlone() {
            return count == 1;
        }
    }

    public Control {
        pauses = List.copyOf(pauses);
        retries = List.copyOf(retries);
    }

    public boolean paused() {
        return !pauses.isEmpty() && last().until.isEmpty();
    }

    /** Whether the job is paused, and the pause began after this time. */
    public boolean isPausedAfter(Instant time) {
        return paused() && last().from.isAfter(time);
    }

    /** Whether the job is paused, and the pause began before this time. */
    public boolean isPausedBefore(Instant time) {
        return paused() && last().from.isBefore(time);
    }

    /**
     * Adds a liveness probe, which is a pause of length zero. A leader of any release removes it at once, and so shows
     * that it is alive.
     */
    public Control withProbe() {
        return hasProbe()
                ? this
                : new Control(Stream.concat(Stream.of(PROBE), pauses.stream()).toList(), requested, retries, shared);
    }

    public boolean hasProbe() {
        return pauses.contains(PROBE);
    }

    /** Moves the start of the current pause to {@code later}, if that pause started at {@code from}. */
    public Control withPauseMoved(Instant from, Instant later) {
        return paused() && last().from.equals(from)
                ? with(pauses.size() - 1, new Pause(later, Optional.empty()))
                : this;
    }

    private Pause last() {
        return pauses.getLast();
    }

    /** Returns when the last pause ended. Empty once a leader has counted that pause's slots and removed the pause. */
    public Optional<Instant> resumed() {
        return pauses.stream().flatMap(pause -> pause.until.stream()).reduce((before, later) -> later);
    }

    /** Adds a request for a run, unless a request is already pending. */
    public Control request(Instant now) {
        return new Control(pauses, requested.or(() -> Optional.of(now)), retries, shared);
    }

    public Control withoutRequest() {
        return new Control(pauses, Optional.empty(), retries, shared);
    }

    /** Adds a request to retry a slot, which replaces an earlier request for the same slot. */
    public Control retry(Instant slot, Instant now) {
        List<Retry> all = new ArrayList<>(retries);
        all.removeIf(retry -> retry.slot.equals(slot));
        all.add(new Retry(slot, now));
        return new Control(pauses, requested, all, shared);
    }

    public Control withoutFirstRetry() {
        return new Control(pauses, requested, retries.subList(1, retries.size()), shared);
    }

    /** Whether the pending request is for all partitions, so that it must keep its slot. */
    public boolean isRequestShared() {
        return requested.isPresent()
                && requested.equals(shared.filter(it -> !it.isAlone()).map(SharedRequest::slot));
    }

    /** Returns when the present pause began; empty if the job is not paused, or the record does not tell. */
    public Optional<Instant> pausedSince() {
        return paused() ? Optional.of(last().from).filter(Instant.EPOCH::isBefore) : Optional.empty();
    }

    /** Removes the pending requests to run or retry a slot. */
    public Control withoutRequestsOf(Instant slot) {
        return new Control(
                pauses,
                requested.filter(other -> !other.equals(slot)),
                retries.stream().filter(retry -> !retry.slot.equals(slot)).toList(),
                shared);
    }

    public Control with(SharedRequest request) {
        return new Control(pauses, requested, retries, Optional.of(request));
    }

    public Control withPauses(List<Pause> changed) {
        return new Control(changed, requested, retries, shared);
    }

    public Control pause(Instant now) {
        if (paused()) {
            return this;
        }
        return pauses.size() < PAUSES_MAX
                ? with(pauses.size(), new Pause(now, Optional.empty()))
                : with(pauses.size() - 1, new Pause(last().from, Optional.empty()));
    }

    public Control resume(Instant now) {
        return paused() ? with(pauses.size() - 1, new Pause(last().from, Optional.of(now))) : this;
    }

    public Control withoutFirstPause() {
        return new Control(pauses.subList(1, pauses.size()), requested, retries, shared);
    }

    private Control with(int kept, Pause next) {
        List<Pause> all = new ArrayList<>(pauses.subList(0, kept));
        all.add(next);
        return new Control(all, requested, retries, shared);
    }
}
