package io.mandate.election.partition;

import io.mandate.election.internal.elections.loop.Participant;
import io.mandate.election.internal.elections.loop.RuntimeDriver;
import io.mandate.election.internal.elections.origin.OriginReader;
import io.mandate.election.internal.elections.queue.ElectionQueue;
import io.mandate.election.internal.partitions.plan.PartitionHash;
import io.mandate.election.internal.partitions.plan.Plan;
import io.mandate.election.internal.shared.SharedFuture;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.spi.retry.Backoff;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreGuarantees;
import io.mandate.election.store.Watch;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up the owner of each partition of a workload, for processes that forward requests to the owners;
 * {@link PartitionedWorkload#router} returns one.
 *
 * <p>The router caches the owners. It follows a watch of the store, and also polls in case the watch has stalled, but
 * an answer may still be outdated. So send the token with each request and let the owner compare it with its own token.
 * After the owner has refused a request, call {@link #refresh}.
 *
 * <p>A router with a different number of partitions than its workload would send keys to the wrong members. As soon as
 * such a router has seen an owner, its methods fail with an {@link IllegalStateException}. This class is thread-safe.
 *
 * @apiNote For applications.
 */
public final class PartitionRouter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionRouter.class);
    private static final long POLL_NANOS = 15_000_000_000L;

    /**
     * The poll interval with emulated leases. It is shorter, because their watches do not cover the directories of the
     * partitions.
     */
    private static final long POLL_NANOS_OF_EMULATED_LEASES = 2_000_000_000L;

    private static final Backoff RETRIES = Backoff.between(Duration.ofMillis(200), Duration.ofSeconds(2));

    private final LeaseStore store;
    private final WorkloadKeys keys;
    private final int partitions;
    private final WorkloadReader reader;
    private final OriginReader origins;
    private final Scheduler loop;
    private final RandomGenerator random;
    private final RuntimeDriver runtime;
    private final Participant participant;
    private final AtomicReferenceArray<@Nullable Entry> owners;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private final SharedFuture<Void> readyShown = new SharedFuture<>(ready);
    private final Watch watch;
    private final BitSet stale = new BitSet();
    private boolean reading;
    private int failuresInARow;
    private boolean membersStale = true;
    private volatile Map<String, MemberRecord> members = Map.of();
    private volatile long tokenOffset;
    private volatile boolean closed;
    /** Whether the plan's number of partitions was compared with this router's since the members last changed. */
    private volatile boolean compared;
    /** Why this router must not answer; empty if it may. */
    private volatile String refusal = "";

    PartitionRouter(LeaseStore store, WorkloadKeys keys, int partitions, RuntimeDriver runtime) {
        this.store = store;
        this.keys = keys;
        this.partitions = partitions;
        this.reader = new WorkloadReader(store, keys);
        this.owners = new AtomicReferenceArray<>(partitions);
        this.runtime = runtime;
        this.random = new SplittableRandom(runtime.seed());
        this.loop = runtime.openLoop("mandate-router-" + keys.workload());
        this.origins = new OriginReader(store, loop::now);
        this.watch = store.watchKeys(keys.workload() + "/", changed -> loop.execute(() -> changed(changed)));
        loop.execute(this::poll);
        this.participant = new Participant(
                "router of workload " + keys.workload(),
                false,
                () -> {
                    close();
                    return CompletableFuture.completedFuture(null);
                },
                call -> {});
        runtime.add(participant);
    }

    private void poll() {
        if (!closed) {
            markAllStale();
            readNext();
            boolean emulated = store.guarantees().expiry() == StoreGuarantees.Expiry.OBSERVER;
            loop.schedule(emulated ? POLL_NANOS_OF_EMULATED_LEASES : POLL_NANOS, this::poll);
        }
    }

    private void markAllStale() {
        stale.set(0, partitions);
        membersStale = true;
    }

    private void changed(Optional<String> key) {
        if (key.isEmpty()) {
            markAllStale();
        } else if (key.get().startsWith(keys.members())) {
            membersStale = true;
        } else {
            int partition = keys.partitionOf(key.get());
            if (partition >= 0 && partition < partitions) {
                stale.set(partition);
            }
        }
        readNext();
    }

    /**
     * Sends the next read, unless one is in flight. All changes that are reported during a read are covered by the
     * reads that follow it, however many changes there are.
     */
    private void readNext() {
        if (closed || reading) {
            return;
        }
        if (membersStale) {
            membersStale = false;
            read(reader.members(), this::updateMembers, () -> membersStale = true);
        } else if (!stale.isEmpty()) {
            List<Integer> some =
                    stale.stream().limit(LeaseStore.BATCH_MAX).boxed().toList();
            some.forEach(stale::clear);
            read(
                    owners(some).thenCompose(found -> withOffset(some, found)),
                    found -> update(some, found),
                    () -> some.forEach(stale::set));
        } else {
            ready.completeAsync(
                    () -> {
                        requireSamePartitions();
                        return null;
                    },
                    runtime.workers());
        }
    }

    private <A> void read(CompletionStage<A> answer, Consumer<A> handler, Runnable failed) {
        reading = true;
        answer.whenComplete((value, failure) -> loop.execute(() -> {
            logOutage(failure);
            if (failure == null) {
                failuresInARow = 0;
                reading = false;
                handler.accept(value);
                readNext();
            } else {
                failed.run();
                // Leave the flag "reading" set until the pause is over, so that no change or poll shortens it.
                loop.schedule(RETRIES.pause(failuresInARow++, random).toNanos(), () -> {
                    reading = false;
                    readNext();
                });
            }
        }));
    }

    /** Logs when an outage of the store begins and when it ends. In between, the cached owners may be out of date. */
    private void logOutage(@Nullable Throwable failure) {
        if (failure != null && failuresInARow == 0) {
            LOG.warn(
                    "router-unanswered workload={} cause=\"{}\"",
                    LogText.word(keys.workload()),
                    LogText.escaped(failure.getMessage()));
        } else if (failure == null && failuresInARow > 0) {
            LOG.info("router-answered workload={}", LogText.word(keys.workload()));
        }
    }

    private CompletionStage<List<Optional<Entry>>> owners(List<Integer> some) {
        return ElectionQueue.firstOfEach(
                        store, some.stream().map(keys::election).toList())
                .thenCompose(found -> comparePartitions(found.stream().anyMatch(Optional::isPresent))
                        .thenApply(done -> found));
    }

    /**
     * Compares the router's number of partitions with the plan's, once an owner has been read. The plan exists by then,
     * because members campaign only by a plan.
     */
    private CompletionStage<Void> comparePartitions(boolean owned) {
        return compared || !owned
                ? CompletableFuture.completedFuture(null)
                : store.read(keys.plan()).thenAccept(plan -> plan.ifPresent(this::comparePartitions));
    }

    private void comparePartitions(Entry plan) {
        // An unreadable plan causes no refusal: the members report such a plan, and keep their partitions.
        int planned = Plan.partitionsOf(plan.value());
        String why = planned == 0 || planned == partitions
                ? ""
                : "workload " + keys.workload() + " has " + planned + " partitions, not " + partitions
                        + ": give the router the number that the members have";
        if (!why.isEmpty() && !why.equals(refusal)) {
            LOG.error("router-refused workload={} cause=\"{}\"", LogText.word(keys.workload()), LogText.escaped(why));
        }
        refusal = why;
        compared = true;
    }

    private void requireSamePartitions() {
        String why = refusal;
        if (!why.isEmpty()) {
            throw new IllegalStateException(why);
        }
    }

    /**
     * Stores the members. If they have changed, the number of partitions is compared again, because the workload may
     * have been deleted and created anew.
     */
    private void updateMembers(Map<String, MemberRecord> found) {
        if (!found.keySet().equals(members.keySet())) {
            compared = false;
        }
        members = found;
    }

    /**
     * Reads the token offset again if a partition has a new owner. That is enough, because a move that changes the
     * offset also changes every owner.
     */
    private CompletionStage<List<Optional<Entry>>> withOffset(List<Integer> some, List<Optional<Entry>> found) {
        boolean newOwner = IntStream.range(0, some.size())
                .anyMatch(i -> found.get(i).isPresent() && !found.get(i).get().equals(owners.get(some.get(i))));
        if (!newOwner) {
            return CompletableFuture.completedFuture(found);
        }
        return origins.forReader().thenApply(read -> {
            tokenOffset = read.of(keys.election(0)).offset();
            return found;
        });
    }

    private void update(List<Integer> some, List<Optional<Entry>> found) {
        for (int i = 0; i < some.size(); i++) {
            owners.set(some.get(i), found.get(i).orElse(null));
        }
    }

    /** Returns a future that completes when the owner of every partition has been read once. */
    public CompletableFuture<Void> ready() {
        return readyShown.view();
    }

    /** Returns the number of the partition that a key belongs to, as {@link PartitionedWorkload#partitionOf} does. */
    public int partitionOf(String key) {
        requireSamePartitions();
        return PartitionHash.partitionOf(key, partitions);
    }

    /**
     * Returns the cached owner of the partition that a key belongs to. The result is empty if the partition has no
     * owner, and may be empty before the router is {@link #ready}.
     */
    public Optional<PartitionOwner> ownerOf(String key) {
        return owner(partitionOf(key));
    }

    /**
     * Returns the cached owner of a partition. The result is empty if the partition has no owner, and may be empty
     * before the router is {@link #ready}.
     *
     * @throws IndexOutOfBoundsException if the workload has no such partition
     */
    public Optional<PartitionOwner> owner(int partition) {
        Entry owner = owners.get(partition);
        // Check the refusal after reading the owner, because the loop sets the refusal before the owners.
        requireSamePartitions();
        return Optional.ofNullable(owner).map(entry -> toOwner(partition, entry));
    }

    private PartitionOwner toOwner(int partition, Entry entry) {
        MemberRecord member = members.get(entry.value());
        return new PartitionOwner(
                partition, entry.value(), tokenOffset + entry.creation(), member == null ? Map.of() : member.labels());
    }

    /**
     * Reads the current owner of a partition by a linearizable read, and updates the cache. Call this method after an
     * owner has refused a request.
     */
    public CompletableFuture<Optional<PartitionOwner>> refresh(int partition) {
        return ElectionQueue.first(store, keys.election(partition))
                .thenCompose(first -> comparePartitions(first.isPresent()).thenApply(done -> first))
                .thenCompose(
                        first -> withOffset(List.of(partition), List.of(first)).thenApply(same -> first))
                .thenApply(first -> {
                    requireSamePartitions();
                    loop.execute(() -> owners.set(partition, first.orElse(null)));
                    return first.map(entry -> toOwner(partition, entry));
                })
                .toCompletableFuture();
    }

    /** Stops watching and polling the store. The store itself stays open. */
    @Override
    public void close() {
        closed = true;
        watch.close();
        runtime.endLoop(loop);
        runtime.remove(participant);
    }
}
