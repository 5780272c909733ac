package io.mandate.election.internal.jobs.admin;

import io.mandate.election.JobStatus;
import io.mandate.election.NumberedRun;
import io.mandate.election.UnfinishedSlots;
import io.mandate.election.internal.PartitionName;
import io.mandate.election.internal.elections.queue.Names;
import io.mandate.election.internal.jobs.rules.BegunSlots;
import io.mandate.election.internal.jobs.rules.JobFamily;
import io.mandate.election.internal.jobs.stored.Control;
import io.mandate.election.internal.jobs.stored.JobRecord;
import io.mandate.election.internal.jobs.stored.JobRecordText;
import io.mandate.election.internal.jobs.stored.SlotRecord;
import io.mandate.election.internal.jobs.stored.Unfinished;
import io.mandate.election.internal.stores.requests.CheckedStore;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.RefusedRequestException;
import io.mandate.election.store.RequestLimits;
import io.mandate.election.store.StoreException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Reads and changes the records of the jobs of an election in the store. Here each partition is a job;
 * {@link WholeJobs} puts them together. The caller need not be the leader. Thread-safe.
 */
public final class JobAdmin {
    /**
     * The limit of compare-and-set tries for one change. The leader writes a record twice for each run, so nearly half
     * of all tries succeed even at the shortest period.
     */
    private static final int TRIES_MAX = 50;

    /** The most job names that a message lists. */
    private static final int NAMES_SHOWN_MAX = 20;

    private final LeaseStore store;
    private final String election;
    private final Supplier<Instant> clock;

    public JobAdmin(LeaseStore store, String election, Supplier<Instant> clock) {
        Names.requireElection(election);
        this.store = CheckedStore.of(store);
        this.election = election;
        this.clock = clock;
    }

    public LeaseStore store() {
        return store;
    }

    public Instant now() {
        return clock.get();
    }

    /** Returns the records of all jobs, sorted by job name. They are read in batches, one batch at a time. */
    public CompletableFuture<Map<String, JobRecord>> records() {
        return names().thenCompose(this::records);
    }

    private CompletableFuture<Map<String, JobRecord>> records(List<String> names) {
        CompletableFuture<Map<String, JobRecord>> all = CompletableFuture.completedFuture(new TreeMap<>());
        for (int from = 0; from < names.size(); from += LeaseStore.BATCH_MAX) {
            List<String> batch = names.subList(from, Math.min(names.size(), from + LeaseStore.BATCH_MAX));
            all = all.thenCompose(before -> add(batch, before));
        }
        return all;
    }

    /**
     * Reads a job with its partitions; empty if its own record is missing or unreadable.
     *
     * @param always if false, the result is also empty unless the job's own record is paused. That record is always
     *     paused while partitions run
     */
    CompletableFuture<Optional<JobFamily>> family(String job, boolean always) {
        return store.read(keys(job).record())
                .thenCompose(own -> own.flatMap(JobAdmin::parseIfRecord)
                        .filter(record -> always || record.control().paused())
                        .map(record -> withPartitions(job, record).thenApply(Optional::of))
                        .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty())))
                .toCompletableFuture();
    }

    /**
     * Reads a job, and its partitions if they may run. It fails if the job's own record is missing or unreadable. The
     * name of a partition gives that partition as a job of its own.
     */
    CompletableFuture<JobFamily> family(String job) {
        return record(job)
                .thenCompose(own -> own.control().paused()
                        ? withPartitions(job, own)
                        : CompletableFuture.completedFuture(Objects.requireNonNull(
                                JobFamily.group(Map.of(job, own)).get(job))));
    }

    /** As {@link #family(String)}, but always reads the partitions. */
    public CompletableFuture<JobFamily> wholeFamily(String job) {
        return existing(keys(job)).thenCompose(own -> withPartitions(job, parse(own)));
    }

    private CompletableFuture<JobFamily> withPartitions(String job, JobRecord own) {
        return names().thenCompose(names -> records(names.stream()
                        .filter(name -> !name.equals(job)
                                && PartitionName.of(name).job().equals(job))
                        .toList()))
                .thenApply(records -> {
                    records.put(job, own);
                    return Objects.requireNonNull(JobFamily.group(records).get(job));
                });
    }

    /** Reads the slot records of a job and of its partitions. */
    CompletionStage<BegunSlots> begunSlots(JobFamily family) {
        Map<String, Instant> claims = new ConcurrentHashMap<>();
        return RequestLimits.oneByOne(
                        family.names(),
                        name -> store.read(keys(name).slot()).thenApply(found -> {
                            found.ifPresent(entry -> claims.put(
                                    name, SlotRecord.parse(entry.value()).slot()));
                            return name;
                        }))
                .thenApply(read -> new BegunSlots(family, claims));
    }

    private static Optional<JobRecord> parseIfRecord(Entry entry) {
        try {
            return Optional.of(JobRecordText.read(entry.value()));
        } catch (IllegalArgumentException foreign) {
            return Optional.empty();
        }
    }

    private CompletableFuture<List<String>> names() {
        return store.list(JobKeys.listings(election), LeaseStore.LIST_MAX)
                .thenApply(listings -> listings.stream()
                        .flatMap(listing -> JobKeys.nameOfListing(election, listing.key()).stream())
                        .sorted()
                        .toList())
                .toCompletableFuture();
    }

    private CompletionStage<Map<String, JobRecord>> add(List<String> names, Map<String, JobRecord> jobs) {
        List<String> keys = names.stream().map(name -> keys(name).record()).toList();
        return store.readAll(keys).thenApply(found -> {
            for (int i = 0; i < names.size(); i++) {
                String name = names.get(i);
                found.get(i).ifPresent(entry -> jobs.put(name, parse(entry)));
            }
            return jobs;
        });
    }

    JobKeys keys(String job) {
        return new JobKeys(election, Objects.requireNonNull(job, "job"));
    }

    private static JobRecord parse(Entry entry) {
        try {
            return JobRecordText.read(entry.value());
        } catch (IllegalArgumentException foreign) {
            throw new StoreException(entry.key() + ": " + foreign.getMessage(), foreign);
        }
    }

    /**
     * Returns the status that a job's stored record describes.
     *
     * @throws IllegalArgumentException if the text is no record that this version knows
     */
    public static JobStatus statusOf(String job, String record) {
        return JobRecordText.read(record).status(job);
    }

    /** Returns the run history in a job's stored record; throws as {@link #statusOf} does. */
    public static List<NumberedRun> historyOf(String record) {
        return JobRecordText.read(record).totals().history();
    }

    /**
     * Calls {@code term} with the election and the token of the term that owns the job, and returns the function's
     * result.
     *
     * @throws IllegalArgumentException as {@link #statusOf}
     */
    public static <T> T holderOf(String record, BiFunction<String, Long, T> term) {
        JobRecord.Holder holder = JobRecordText.read(record).holder();
        return term.apply(holder.election(), holder.token());
    }

    /** Returns the unfinished slots that a record has; throws as {@link #statusOf}. */
    public static UnfinishedSlots unfinishedOf(String record) {
        return JobRecordText.read(record).unfinishedSlots();
    }

    CompletableFuture<JobRecord> record(String job) {
        return existing(keys(job)).thenApply(JobAdmin::parse);
    }

    private CompletableFuture<Entry> existing(JobKeys keys) {
        return store.read(keys.record())
                .thenCompose(
                        found -> found.map(CompletableFuture::completedFuture).orElseGet(() -> unknown(keys)))
                .toCompletableFuture();
    }

    private CompletableFuture<Entry> unknown(JobKeys keys) {
        return names().thenCompose(names -> CompletableFuture.failedFuture(new NoSuchElementException("election "
                + election + " has no job '" + keys.name() + "' in this store: "
                + (names.isEmpty()
                        ? "no candidate has started one"
                        : "name one of "
                                + names.stream()
                                        .map(name -> PartitionName.of(name).job())
                                        .distinct()
                                        .limit(NAMES_SHOWN_MAX)
                                        .toList()))));
    }

    public CompletableFuture<JobStatus> retry(String job, Instant slot) {
        Objects.requireNonNull(slot, "slot");
        return steer(keys(job), stored -> {
            requireRetriable(job, stored, slot);
            return stored.with(stored.control().retry(slot, clock.get()));
        });
    }

    static UnfinishedSlots.Slot requireUnfinished(String job, List<UnfinishedSlots.Slot> slots, Instant slot) {
        return slots.stream()
                .filter(each -> each.slot().equals(slot))
                .findFirst()
                .orElseThrow(() -> new NoSuchElementException("job '" + job + "' has no unfinished slot at " + slot
                        + (slots.isEmpty()
                                ? ", and has no other unfinished slots"
                                : ": name one of "
                                        + slots.stream()
                                                .map(UnfinishedSlots.Slot::slot)
                                                .toList())));
    }

    private static void requireRetriable(String job, JobRecord stored, Instant slot) {
        List<UnfinishedSlots.Slot> slots = stored.unfinishedSlots().slots();
        UnfinishedSlots.Slot found = requireUnfinished(job, slots, slot);
        long open =
                slots.stream().filter(each -> each.nextAttempt().isPresent()).count();
        if (found.nextAttempt().isEmpty() && open >= Unfinished.SLOTS_MAX) {
            throw new RefusedRequestException(
                    "job '" + job + "' has " + open + " slots that wait for an attempt, and may have "
                            + Unfinished.SLOTS_MAX + ": try again when one of them has ended");
        }
    }

    /** Changes the records of several jobs or partitions at once, each as {@link #steer} does. */
    CompletionStage<?> steerAll(Collection<String> names, BiFunction<String, JobRecord, JobRecord> change) {
        return RequestLimits.oneByOne(List.copyOf(names), name -> steer(keys(name), job -> change.apply(name, job)));
    }

    CompletableFuture<JobStatus> change(JobKeys keys, UnaryOperator<Control> change) {
        return steer(keys, job -> job.with(change.apply(job.control())));
    }

    /** Changes a job's record, and notifies its leader. */
    CompletableFuture<JobStatus> steer(JobKeys keys, UnaryOperator<JobRecord> change) {
        return write(keys, change).thenCompose(job -> tellLeader(keys).thenApply(told -> job.status(keys.name())));
    }

    /** Changes a job's record by compare-and-set, and returns the new record. The leader is not notified. */
    public CompletableFuture<JobRecord> write(JobKeys keys, UnaryOperator<JobRecord> change) {
        return write(keys, change, TRIES_MAX);
    }

    private CompletableFuture<JobRecord> write(JobKeys keys, UnaryOperator<JobRecord> change, int tries) {
        if (tries == 0) {
            return CompletableFuture.failedFuture(new StoreException("the leader of job '" + keys.name()
                    + "' wrote its record first in all " + TRIES_MAX + " tries to change the job: try again"));
        }
        return existing(keys).thenCompose(entry -> {
            JobRecord job = parse(entry);
            JobRecord changed = change.apply(job);
            if (changed.equals(job)) {
                return CompletableFuture.completedFuture(job);
            }
            return store.compareAndSet(keys.record(), entry.version(), JobRecordText.write(changed), 0)
                    .thenCompose(result -> result instanceof CasResult.Written
                            ? CompletableFuture.completedFuture(changed)
                            : write(keys, change, tries - 1));
        });
    }

    /**
     * Notifies the leader by rewriting the job's listing key, which the leader watches. A missing key is created first
     * and then rewritten, because the leader ignores its creation. If the notification is lost, the leader finds the
     * change when it next reads the job's record.
     */
    private CompletionStage<Boolean> tellLeader(JobKeys keys) {
        return touch(keys.listing())
                .thenCompose(existed -> existed ? CompletableFuture.completedStage(true) : touch(keys.listing()))
                .handle((existed, failure) -> failure == null);
    }

    /** Writes the key unless another writer is faster, and answers whether it existed before. */
    private CompletionStage<Boolean> touch(String key) {
        return store.read(key)
                .thenCompose(entry -> store.compareAndSet(
                                key, entry.map(Entry::version).orElse(0L), "", 0)
                        .thenApply(result -> entry.isPresent()));
    }

    /**
     * Deletes the job's record and then its listing key. The order matters, because deleting the listing makes a leader
     * read the record. If a leader has written the record again meanwhile, the job gets its listing back.
     */
    public CompletableFuture<Void> forget(String job) {
        JobKeys keys = keys(job);
        return existing(keys)
                .thenCompose(this::delete)
                .thenCompose(deleted -> store.read(keys.listing()))
                .thenCompose(listing -> listing.map(this::delete).orElse(CompletableFuture.completedStage(false)))
                .thenCompose(unlisted -> store.read(keys.record()))
                .thenCompose(again -> again.isEmpty() ? CompletableFuture.completedStage(false) : touch(keys.listing()))
                .thenAccept(done -> {});
    }

    private CompletionStage<Boolean> delete(Entry entry) {
        return store.delete(entry.key(), entry.creation());
    }
}
