package io.mandate.election.store.records;

import io.mandate.election.internal.time.Moment;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.spi.retry.Backoff;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.records.CasStore.VersionedRecord;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Implements the key operations of {@link EmulatedLeases} (read, list, compare-and-set and delete) on
 * {@link KeysRecord}s, each of which holds many keys. A key stores the id of its lease. Once the lease has ended, reads
 * ignore the key, and the next write to its record removes it. Confined to the loop.
 *
 * <p>One write to a record is in flight at a time. Changes that arrive meanwhile are combined into the next write.
 *
 * <p>A write normally first reads the record and the leases of the changed keys. If the store can check a lease as a
 * precondition of the write, cached copies are used instead, unless a lease of another client is involved. An outdated
 * copy then costs one extra request.
 */
final class Keys {
    /** Receives the content of a record whenever it was read or written. */
    interface Listener {
        void found(String name, KeysRecord keys);
    }

    /**
     * The limit of records whose last content is remembered. For a remembered record, the leases of its keys are known
     * in advance, and can be read in the same request as the record.
     */
    private static final int REMEMBERED_MAX = 4_096;

    /** The most entries that a record may have for its content to be remembered. */
    private static final int REMEMBERED_ENTRIES_MAX = 100;

    /** A change that keeps losing races fails after this many store latencies, but not before the minimum below. */
    private static final int TIMEOUT_LATENCIES = 100;

    private static final long TIMEOUT_NANOS_MIN = 5_000_000_000L;

    /** The longest pause after a collision with another writer, as a multiple of the store's latency. */
    private static final int BACKOFF_LATENCIES_MAX = 16;

    private record Found(VersionedRecord record, KeysRecord keys) {
        boolean isStill(@Nullable Found before) {
            return before != null && record.version().equals(before.record.version());
        }
    }

    /**
     * The outcome of applying one change to a record: the answer for its caller, and the record's new keys.
     *
     * @param next the keys afterwards; null if nothing changes
     */
    private record Decision<A>(A answer, @Nullable KeysRecord next) {}

    private static final class Change<A> {
        final String key;
        final long leaseId;
        final Function<Found, Decision<A>> decide;
        final Moment asked;
        final CompletableFuture<A> answer = new CompletableFuture<>();

        Change(String key, long leaseId, Moment asked, Function<Found, Decision<A>> decide) {
            this.key = key;
            this.leaseId = leaseId;
            this.asked = asked;
            this.decide = decide;
        }
    }

    private final Records records;
    private final Leases leases;
    private final Scheduler loop;
    private final RandomGenerator random;
    private final Listener listener;
    private final Map<String, RecordWriter> writers = new HashMap<>();
    private final Map<String, Found> remembered = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Found> eldest) {
            if (size() <= REMEMBERED_MAX) {
                return false;
            }
            unshared.remove(eldest.getKey());
            return true;
        }
    };
    /**
     * The names of the remembered records that no other client had changed when this client last read them to write a
     * key with a lease. Only for these records does such a write use the cached copy.
     */
    private final Set<String> unshared = new HashSet<>();

    Keys(Records records, Leases leases, Scheduler loop, RandomGenerator random, Listener listener) {
        this.records = records;
        this.leases = leases;
        this.loop = loop;
        this.random = random;
        this.listener = listener;
    }

    CompletableFuture<Optional<Entry>> read(String key) {
        return readLiving(KeysRecord.nameFor(key), entry -> entry.key().equals(key), Set.of())
                .thenApply(keys -> Optional.ofNullable(keys.find(key)));
    }

    /** Reads the entries in the directory of the prefix whose keys begin with the prefix, in order of creation. */
    CompletableFuture<List<Entry>> list(String prefix) {
        return readLiving(KeysRecord.nameFor(prefix), entry -> entry.key().startsWith(prefix), Set.of())
                .thenApply(keys -> keys.list(prefix));
    }

    /** The keys of a record as they were read last; empty if that is not remembered. */
    Optional<KeysRecord> lastKnown(String name) {
        return Optional.ofNullable(remembered.get(name)).map(Found::keys);
    }

    /** Reads a record, and passes its keys to the listener unless that version is already remembered. */
    CompletableFuture<KeysRecord> find(String name) {
        return readRecord(name).thenApply(Found::keys);
    }

    private CompletableFuture<Found> readRecord(String name) {
        return records.read(name).thenApply(record -> found(name, record));
    }

    private Found found(String name, VersionedRecord record) {
        Found before = remembered.get(name);
        if (before != null && before.record.version().equals(record.version())) {
            return before;
        }
        try {
            return remember(name, new Found(record, KeysRecord.of(record.content())));
        } catch (IllegalArgumentException foreign) {
            throw new StoreException(
                    "record " + name + " of " + records.store() + " holds no keys: " + foreign.getMessage()
                            + "; give Mandate a table of its own",
                    foreign);
        }
    }

    private Found remember(String name, Found found) {
        if (found.keys.entries().size() <= REMEMBERED_ENTRIES_MAX) {
            remembered.put(name, found);
        } else {
            remembered.remove(name);
            unshared.remove(name);
        }
        listener.found(name, found.keys);
        return found;
    }

    /**
     * Reads the keys of a record, without those whose lease has ended, as they were at one moment: when the record was
     * last read. A lease that is found to have ended after the record was read may have been alive at that moment. So
     * the record is read again until no further lease is found to have ended. Then the ended leases had ended before
     * the last read, and the other leases were alive after it.
     *
     * <p>To save a round trip, the leases of the remembered version of the record are read together with the record.
     * That result is used only if the record still has this version, because its keys were then the same when the
     * leases were read.
     *
     * @param wanted the keys whose leases matter
     * @param endedBefore the leases that are known to have ended before this read
     */
    private CompletableFuture<KeysRecord> readLiving(String name, Predicate<Entry> wanted, Set<Long> endedBefore) {
        Found before = remembered.get(name);
        Set<Long> known = before == null ? new HashSet<>() : leasesOf(before.keys, wanted, endedBefore);
        Set<Long> ended = new HashSet<>(endedBefore);
        known.stream().filter(leases::isKnownToHaveEnded).forEach(ended::add);
        known.removeAll(ended);
        CompletableFuture<Set<Long>> expected = leases.endedAmong(known);
        return readRecord(name)
                .thenCompose(found -> (found.isStill(before)
                                ? expected
                                : leases.endedAmong(leasesOf(found.keys, wanted, ended)))
                        .thenCompose(fresh -> {
                            if (fresh.isEmpty()) {
                                return CompletableFuture.completedFuture(withoutEnded(found.keys, ended));
                            }
                            Set<Long> all = new HashSet<>(ended);
                            all.addAll(fresh);
                            return readLiving(name, wanted, all);
                        }));
    }

    private KeysRecord withoutEnded(KeysRecord keys, Set<Long> ended) {
        KeysRecord living = keys.without(entry -> ended.contains(entry.leaseId()));
        if (living.entries().size() < keys.entries().size()) {
            removeEnded(keys.entries().get(0).key());
        }
        return living;
    }

    private static Set<Long> leasesOf(KeysRecord keys, Predicate<Entry> wanted, Set<Long> except) {
        Set<Long> found = new HashSet<>();
        for (Entry entry : keys.entries()) {
            if (entry.leaseId() != 0 && !except.contains(entry.leaseId()) && wanted.test(entry)) {
                found.add(entry.leaseId());
            }
        }
        return found;
    }

    /** As {@link io.mandate.election.store.LeaseStore#compareAndSet}. */
    CompletableFuture<CasResult> compareAndSet(String key, long expectedVersion, String value, long leaseId) {
        return change(key, leaseId, found -> {
            if (leaseId != 0 && leases.isKnownToHaveEnded(leaseId)) {
                return new Decision<>(new CasResult.NoSuchLease(), null);
            }
            Entry before = found.keys.find(key);
            if ((before == null ? 0 : before.version()) != expectedVersion) {
                return new Decision<>(new CasResult.Refused(before), null);
            }
            KeysRecord next = found.keys.with(key, value, leaseId, found.record.epoch());
            Entry written = next.find(key);
            if (written == null) {
                throw new AssertionError(key + " is not where it was just put");
            }
            return new Decision<>(new CasResult.Written(written), next);
        });
    }

    /** As {@link io.mandate.election.store.LeaseStore#delete}. */
    CompletableFuture<Boolean> delete(String key, long creation) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        return change(key, 0, found -> {
                    Entry entry = found.keys.find(key);
                    if (entry == null || entry.creation() != creation) {
                        return new Decision<>(false, null);
                    }
                    over.thenRun(() -> leases.deleted(entry, found.record.epoch()));
                    return new Decision<>(true, found.keys.without(entry::equals));
                })
                .whenComplete((deleted, failure) -> over.complete(null));
    }

    /**
     * Removes the keys of ended leases from the record that holds the given key, so that other clients see a change.
     */
    void removeEnded(String key) {
        change(key, 0, found -> new Decision<>(true, found.keys));
    }

    private <A> CompletableFuture<A> change(String key, long leaseId, Function<Found, Decision<A>> decide) {
        Change<A> change = new Change<>(key, leaseId, loop.now(), decide);
        writers.computeIfAbsent(KeysRecord.nameFor(key), RecordWriter::new).add(change);
        return change.answer;
    }

    /** Writes the queued changes of one record. A writer exists only while its record has changes to write. */
    private final class RecordWriter {
        private final String name;
        private List<Change<?>> waiting = new ArrayList<>();
        private boolean writing;
        private int refusals;

        RecordWriter(String name) {
            this.name = name;
        }

        void add(Change<?> change) {
            waiting.add(change);
            if (!writing) {
                writing = true;
                // Begin in a separate task, so that changes from the same iteration of the loop share one write.
                loop.execute(this::begin);
            }
        }

        private void begin() {
            giveUpOldChanges();
            if (waiting.isEmpty()) {
                writers.remove(name);
                return;
            }
            List<Change<?>> changes = waiting;
            waiting = new ArrayList<>();
            write(changes).whenComplete((written, failure) -> {
                if (failure != null) {
                    refusals = 0;
                    changes.forEach(change -> change.answer.completeExceptionally(Causes.unwrap(failure)));
                    begin();
                } else if (written) {
                    refusals = 0;
                    begin();
                } else {
                    changes.addAll(waiting);
                    waiting = changes;
                    loop.schedule(backoffNanos(), this::begin);
                }
            });
        }

        private void giveUpOldChanges() {
            long timeoutNanos = Math.max(TIMEOUT_NANOS_MIN, TIMEOUT_LATENCIES * records.latencyNanos());
            Moment now = loop.now();
            waiting.removeIf(change -> {
                boolean old = refusals > 0 && now.nanosSince(change.asked) > timeoutNanos;
                if (old) {
                    change.answer.completeExceptionally(new StoreException("others changed record " + name + " of "
                            + records.store() + " whenever " + change.key + " was to be written, for "
                            + timeoutNanos / 1_000_000 + " ms: try again later"));
                }
                return old;
            });
        }

        /**
         * Counts a collision, and returns the pause before the retry. It is random, so that the writers which have
         * collided do not collide again.
         */
        private long backoffNanos() {
            refusals++;
            long latencyNanos = records.latencyNanos();
            return Backoff.ofNanos(latencyNanos, BACKOFF_LATENCIES_MAX * latencyNanos)
                    .pauseUpToBound(refusals, random)
                    .toNanos();
        }

        /**
         * Applies the changes in one write. Completes with false if another client has written the record meanwhile.
         */
        private CompletableFuture<Boolean> write(List<Change<?>> changes) {
            Set<Long> named = new HashSet<>();
            changes.forEach(change -> named.add(change.leaseId));
            named.remove(0L);
            Found last = remembered.get(name);
            if (last == null
                    || refusals > 0
                    || !records.checksWitness()
                    || !(named.isEmpty() || unshared.contains(name))) {
                return readAndWrite(changes, named, last);
            }
            Set<Long> involved = new HashSet<>(named);
            involved.addAll(replacedLeases(last.keys, changes, named));
            Optional<CasStore.Witness> precondition = involved.size() == 1
                    ? leases.precondition(involved.iterator().next())
                    : Optional.empty();
            return precondition.isEmpty() && !involved.isEmpty()
                    ? readAndWrite(changes, named, last)
                    : write(changes, last, false, precondition.orElse(null))
                            .thenCompose(written -> written
                                    ? CompletableFuture.completedFuture(true)
                                    : readAndWrite(changes, named, last));
        }

        private CompletableFuture<Boolean> readAndWrite(
                List<Change<?>> changes, Set<Long> named, @Nullable Found last) {
            CompletableFuture<Set<Long>> namedEnded = leases.endedAmong(named);
            return readRecord(name)
                    .thenCombine(namedEnded, (found, ended) -> found)
                    .thenCompose(found -> {
                        if (!found.isStill(last)) {
                            unshared.remove(name);
                        } else if (!named.isEmpty() && remembered.containsKey(name)) {
                            unshared.add(name);
                        }
                        return leases.endedAmong(replacedLeases(found.keys, changes, named))
                                .thenCompose(ended -> write(changes, found, true, null));
                    });
        }

        private Collection<Long> replacedLeases(KeysRecord keys, List<Change<?>> changes, Set<Long> except) {
            Set<String> changed = new HashSet<>();
            changes.forEach(change -> changed.add(change.key));
            return leasesOf(keys, entry -> changed.contains(entry.key()), except);
        }

        /**
         * Applies the changes to the record, and writes it.
         *
         * @param isFresh whether the record has just been read. A cached record may be outdated, so the changes are
         *     then answered only after a successful write
         */
        private CompletableFuture<Boolean> write(
                List<Change<?>> changes, Found found, boolean isFresh, CasStore.@Nullable Witness precondition) {
            KeysRecord next =
                    found.keys.without(entry -> entry.leaseId() != 0 && leases.isKnownToHaveEnded(entry.leaseId()));
            List<Runnable> answers = new ArrayList<>();
            boolean writes = false;
            for (Change<?> change : changes) {
                KeysRecord after = decide(change, new Found(found.record, next), answers);
                if (after != null) {
                    writes = true;
                    next = after;
                }
            }
            if (!writes || next.equals(found.keys)) {
                if (isFresh) {
                    answers.forEach(Runnable::run);
                }
                return CompletableFuture.completedFuture(isFresh);
            }
            KeysRecord written = next;
            String content = written.content();
            String expected = found.record.version();
            return (precondition == null
                            ? records.compareAndSet(name, expected, content, written.summary())
                            : records.compareAndSet(name, expected, content, written.summary(), precondition))
                    .thenApply(version -> {
                        if (version.isPresent()) {
                            VersionedRecord record = new VersionedRecord(content, version.get(), found.record.epoch());
                            remember(name, new Found(record, written));
                            answers.forEach(Runnable::run);
                            checkOneLease(written);
                        }
                        return version.isPresent();
                    });
        }

        /** Returns the keys after a change; null if it changes nothing. */
        private <A> @Nullable KeysRecord decide(Change<A> change, Found present, List<Runnable> answers) {
            Decision<A> decision = change.decide.apply(present);
            if (decision.next != null
                    && decision.next.entries().size() >= present.keys.entries().size()) {
                int bytes = decision.next.content().getBytes(StandardCharsets.UTF_8).length;
                if (bytes > records.guarantees().recordBytesMax()) {
                    answers.add(() -> change.answer.completeExceptionally(tooLong(change.key, bytes)));
                    return null;
                }
            }
            answers.add(() -> change.answer.complete(decision.answer));
            return decision.next;
        }

        private StoreException tooLong(String key, int bytes) {
            return new StoreException("record " + name + " of " + records.store() + ", which holds " + key
                    + ", would take " + bytes + " bytes, more than the "
                    + records.guarantees().recordBytesMax()
                    + " that it may have: nothing was written; delete some keys, or use shorter values");
        }

        /**
         * Checks one random lease of another client in the record, which ends the lease if it has expired. The keys of
         * a dead process stay until somebody checks its lease. Each write calls this method, so the keys of a rarely
         * used election are cleaned up by the writes of other elections in the same record.
         */
        private void checkOneLease(KeysRecord keys) {
            List<Long> others = leasesOf(keys, entry -> !leases.isHeldHere(entry.leaseId()), Set.of()).stream()
                    .sorted()
                    .toList();
            if (!others.isEmpty()) {
                leases.hasEnded(others.get(random.nextInt(others.size())));
            }
        }
    }
}
