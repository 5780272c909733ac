package io.mandate.election.internal.jobs.machine;

import io.mandate.election.internal.jobs.rules.JobRules;
import io.mandate.election.internal.jobs.rules.JobStep;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.JobRecordText;
import io.mandate.election.internal.jobs.stored.SlotRecord;
import io.mandate.election.internal.time.Moment;
import io.mandate.election.spi.retry.Backoff;
import io.mandate.election.store.Entry;
import io.mandate.election.store.StoreException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A job's access to its two records in the store, the {@link JobRecord} and the {@link SlotRecord}. It caches their
 * last known values and versions, and emits reads and compare-and-set writes as effects. One request is pending at a
 * time, and is retried with backoff until it is answered or abandoned.
 */
final class Records {
    private static final Backoff RETRIES = Backoff.between(Duration.ofMillis(100), Duration.ofSeconds(5));
    private static final int FAILURES_FOR_LONGEST_PAUSE = 6;

    private sealed interface Request {}

    private record Read(Stored<?> record, boolean thenSlot) implements Request {}

    private record Write<R>(Stored<R> record, R value, String text) implements Request {
        /** Caches the entry, and returns whether it holds this write's value, possibly from an earlier try. */
        boolean isIn(Optional<Entry> entry) {
            boolean written = entry.isPresent() && entry.get().value().equals(text);
            if (written) {
                record.value = value;
                record.text = text;
            }
            record.accept(entry);
            return written;
        }
    }

    private record FindLeader(String election) implements Request {}

    /**
     * The request that has not been answered yet.
     *
     * @param attempt the number of the try in flight; 0 between two tries
     * @param retryAt when the request is tried again; null until it has failed
     */
    private record Pending(
            Request request,
            long attempt,
            int failures,
            @Nullable Moment retryAt) {}

    /**
     * The outcome of a request.
     *
     * @param written false if a write has found another value, which is now cached
     * @param leader the token that a search for a leader has found
     */
    record Answer(boolean written, long leader) {}

    /** One key, with the version that the next write expects. */
    private static final class Stored<R> {
        final String key;
        final Function<String, R> parse;

        @Nullable
        R value;

        String text = "";
        long version;

        Stored(String key, Function<String, R> parse) {
            this.key = key;
            this.parse = parse;
        }

        void accept(Optional<Entry> entry) {
            String found = entry.map(Entry::value).orElse("");
            if (entry.isEmpty() || value == null || !found.equals(text)) {
                value = entry.map(Entry::value).map(parse).orElse(null);
            }
            text = found;
            version = entry.map(Entry::version).orElse(0L);
        }
    }

    final OwnRun ownRun = new OwnRun();
    /** Whether the present term has asked the job's trigger. */
    boolean hasPlanned;

    /** The token of the term from which this candidate has last taken the job; 0 if no term had it. */
    long formerToken;

    private final String name;
    private final boolean isPartition;
    private final JobRules rules;
    private final Step step;
    private final Stored<JobRecord> job;
    private final Stored<SlotRecord> slot;
    private @Nullable Pending pending;
    private boolean listed;
    private boolean outdated;

    private Instant started = Instant.EPOCH;

    /**
     * The time from which a job without a stored record has slots, which is {@link #started}. It is null once the store
     * has had a record of the job.
     */
    private @Nullable Instant since;

    Records(JobSpec spec, JobRules rules, Step step) {
        this.name = spec.name();
        this.isPartition = spec.isPartition();
        this.rules = rules;
        this.step = step;
        this.job = new Stored<>(spec.recordKey(), JobRecordText::read);
        this.slot = new Stored<>(spec.slotKey(), SlotRecord::parse);
    }

    /** Records the job's start. Slots are due from this time on, unless the store already has a record of the job. */
    void start() {
        started = step.now().wallTime();
        since = started;
    }

    /** When the job was started on this candidate. */
    Instant started() {
        return started;
    }

    Optional<JobRecord> job() {
        return Optional.ofNullable(job.value);
    }

    Optional<SlotRecord> slot() {
        return Optional.ofNullable(slot.value);
    }

    /** Returns the job's state, combined from both records and from this candidate's last run. */
    JobRecord current() {
        Instant now = step.now().wallTime();
        return rules.withNext(ownRun.withoutEndedRun(
                rules.current(job(), ownRun.orStored(slot()), Objects.requireNonNullElse(since, now), now)));
    }

    /**
     * Returns whether the job is a partition whose record is gone, and tells the driver if so. A partition that wrote a
     * new record could run beside another count.
     */
    boolean isForgotten() {
        boolean isGone = isPartition && job.value == null;
        if (isGone) {
            step.add(new JobsEffect.Forgotten(name));
        }
        return isGone;
    }

    /** Whether an operator may have changed the job since it was read. */
    boolean mayBeOutdated() {
        return outdated;
    }

    void setOutdated(boolean changed) {
        outdated = changed;
    }

    /** Reads the job's record, and then the slot record: a leader writes them in this order too. */
    void readBoth() {
        send(new Read(job, true), 0);
    }

    void readJob() {
        send(new Read(job, false), 0);
    }

    void write(JobRecord next) {
        JobRecord complete = rules.withNext(next);
        send(new Write<>(job, complete, JobRecordText.write(complete)), 0);
    }

    void write(SlotRecord next) {
        send(new Write<>(slot, next, next.text()), 0);
    }

    void findLeader(String election) {
        send(new FindLeader(election), 0);
    }

    /** Writes the changed record without a retry. The write fails if a later term has taken the job. */
    void offer(JobStep.Note note) {
        step.add(new JobsEffect.Offer(name, job.version, JobRecordText.write(rules.withNext(note.changed())), note));
    }

    private void send(Request request, int failures) {
        long attempt = step.nextAttempt();
        pending = new Pending(request, attempt, failures, failures == 0 ? null : failedUntil());
        step.add(
                switch (request) {
                    case Read read -> new JobsEffect.Read(name, attempt, read.record.key);
                    case Write<?> write ->
                        new JobsEffect.Write(name, attempt, write.record.key, write.record.version, write.text);
                    case FindLeader(String election) -> new JobsEffect.FindLeader(name, attempt, election);
                });
    }

    boolean awaits(long attempt) {
        return pending != null && pending.attempt == attempt;
    }

    /** Gives up the pending request, so that its answer is ignored. The request may still take effect. */
    void abandon() {
        pending = null;
    }

    /**
     * Handles the store's answer to the pending request. Returns empty if a further request was sent, or if the entry
     * cannot be parsed, which counts as a failure of the request.
     */
    Optional<Answer> answered(Optional<Entry> entry) {
        Request request = Objects.requireNonNull(pending).request;
        try {
            return request instanceof Write<?> write ? written(write, entry) : read((Read) request, entry);
        } catch (IllegalArgumentException foreign) {
            failed(foreign);
            return Optional.empty();
        }
    }

    private Optional<Answer> read(Read read, Optional<Entry> entry) {
        read.record.accept(entry);
        complete(read.record);
        if (read.thenSlot) {
            send(new Read(slot, false), 0);
            return Optional.empty();
        }
        return Optional.of(new Answer(false, 0));
    }

    private Optional<Answer> written(Write<?> write, Optional<Entry> entry) {
        Optional<JobRecord.Holder> before = job().map(JobRecord::holder);
        boolean written = write.isIn(entry);
        complete(write.record);
        if (written
                && before.isPresent()
                && before.get().token() != job().orElseThrow().holder().token()) {
            formerToken = before.get().token();
        }
        if (written && before.isPresent() && !hasScheduleOf(before.get())) {
            // Notify the followers: a follower with the former schedule must restore it if this candidate leaves.
            step.add(new JobsEffect.TouchListing(name));
        }
        if (entry.isEmpty() && !(isPartition && write.record == job)) {
            report(log -> log.recordDeleted(write.record.key));
            listed = false;
            send(write, 0);
            return Optional.empty();
        }
        return Optional.of(new Answer(written, 0));
    }

    private boolean hasScheduleOf(JobRecord.Holder holder) {
        return job().orElseThrow().holder().schedule().equals(holder.schedule());
    }

    Answer leaderFound(long token) {
        complete(null);
        return new Answer(false, token);
    }

    /**
     * Ends the pending request, and creates the job's listing key if necessary. No run waits for that write, because
     * only operators need the listing.
     */
    private void complete(@Nullable Stored<?> seen) {
        pending = null;
        report(JobLog::storeAnswered);
        if (seen == job && job.value == null) {
            listed = false;
        } else if (seen == job) {
            since = null;
            if (!listed) {
                step.add(new JobsEffect.WriteListing(name));
            }
            listed = true;
        }
    }

    void listingFailed() {
        listed = false;
    }

    void failed(Throwable cause) {
        Pending last = Objects.requireNonNull(pending);
        retryLater(last.request, last.failures, cause);
    }

    /**
     * Rejects the record that was read: reports {@code why} as a failure of the store, and reads again after the
     * longest backoff pause.
     */
    void refuse(String why) {
        retryLater(new Read(job, true), FAILURES_FOR_LONGEST_PAUSE, new StoreException(job.key + ": " + why));
    }

    private void retryLater(Request request, int failures, Throwable cause) {
        report(log -> log.storeFailed(cause));
        pending = new Pending(request, 0, failures + 1, step.after(RETRIES.pause(failures, step.random)));
    }

    /** Returns when the failed request is tried again; null unless a request waits for its next try. */
    @Nullable
    Moment retryAt() {
        return awaits(0) ? failedUntil() : null;
    }

    /** As {@link #retryAt}, but stays set while the retry is in flight. */
    @Nullable
    Moment failedUntil() {
        return pending == null ? null : pending.retryAt;
    }

    void retry() {
        Pending last = Objects.requireNonNull(pending);
        send(last.request, last.failures);
    }

    void report(Consumer<JobLog> line) {
        step.add(new JobsEffect.Report(name, line));
    }
}
