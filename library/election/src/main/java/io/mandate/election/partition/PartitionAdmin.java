package io.mandate.election.partition;

import io.mandate.election.Leader;
import io.mandate.election.TermRecord;
import io.mandate.election.internal.elections.history.TermHistory;
import io.mandate.election.internal.elections.origin.Origin;
import io.mandate.election.internal.elections.origin.Origins;
import io.mandate.election.internal.elections.queue.ElectionQueue;
import io.mandate.election.internal.partitions.plan.Plan;
import io.mandate.election.store.CasResult;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.StoreException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the state of a workload and changes its settings, for operators; {@link PartitionedWorkload#admin} returns one.
 * The members apply a change after their rebalance delay.
 *
 * <p>No method blocks. A returned future fails with a {@link StoreException} if the store fails. This class is
 * thread-safe.
 *
 * @apiNote For applications.
 */
public final class PartitionAdmin {
    /** The limit of tries to write the settings. Only operators change them, so collisions are rare. */
    private static final int TRIES_MAX = 10;

    private final LeaseStore store;
    private final WorkloadKeys keys;
    private final WorkloadReader reader;

    PartitionAdmin(LeaseStore store, WorkloadKeys keys) {
        this.store = store;
        this.keys = keys;
        this.reader = new WorkloadReader(store, keys);
    }

    /** Reads the members, and the partitions with their owners. {@link PartitionState#since} is left empty. */
    public CompletableFuture<WorkloadState> state() {
        return state(false);
    }

    /**
     * Reads the {@link #state} including {@link PartitionState#since}, which costs one more read for each owned
     * partition.
     */
    public CompletableFuture<WorkloadState> detailedState() {
        return state(true);
    }

    private CompletableFuture<WorkloadState> state(boolean since) {
        // First end the leases of dead members. That also removes them as owners, because a member has one lease for
        // its name and its partitions.
        return ElectionQueue.living(store, () -> store.list(keys.members(), LeaseStore.LIST_MAX), members -> members)
                .thenCompose(living -> reader.read())
                .thenCompose(read -> {
                    int partitions = read.plan().map(Plan::partitions).orElse(0);
                    return owners(partitions)
                            .thenCombine(Origins.readOrNone(store), this::asOwners)
                            .thenCompose(owners -> since(owners, since).thenApply(times -> state(read, owners, times)));
                })
                .toCompletableFuture();
    }

    private List<Optional<Leader>> asOwners(List<Optional<Entry>> entries, Origins origins) {
        Origin origin = origins.of(keys.election(0));
        return entries.stream()
                .map(owner -> owner.map(entry -> new Leader(entry.value(), origin.token(entry.creation()))))
                .toList();
    }

    /** Reads the entry of each partition's owner, in the order of the partitions; empty where there is no owner. */
    private CompletionStage<List<Optional<Entry>>> owners(int partitions) {
        CompletionStage<List<Optional<Entry>>> all = CompletableFuture.completedStage(new ArrayList<>());
        for (int from = 0; from < partitions; from += LeaseStore.BATCH_MAX) {
            List<String> elections = new ArrayList<>();
            for (int partition = from; partition < Math.min(partitions, from + LeaseStore.BATCH_MAX); partition++) {
                elections.add(keys.election(partition));
            }
            all = all.thenCompose(
                    before -> ElectionQueue.firstOfEach(store, elections).thenApply(found -> {
                        before.addAll(found);
                        return before;
                    }));
        }
        return all;
    }

    private CompletionStage<Map<Integer, Instant>> since(List<Optional<Leader>> owners, boolean asked) {
        CompletionStage<Map<Integer, Instant>> all = CompletableFuture.completedStage(new ConcurrentHashMap<>());
        for (int from = 0; asked && from < owners.size(); from += LeaseStore.BATCH_MAX) {
            int begin = from;
            all = all.thenCompose(before -> CompletableFuture.allOf(
                            IntStream.range(begin, Math.min(owners.size(), begin + LeaseStore.BATCH_MAX))
                                    .mapToObj(partition -> since(partition, owners.get(partition), before))
                                    .toArray(CompletableFuture<?>[]::new))
                    .thenApply(read -> before));
        }
        return all;
    }

    private CompletableFuture<Void> since(int partition, Optional<Leader> owner, Map<Integer, Instant> times) {
        if (owner.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return TermHistory.read(store, keys.election(partition))
                .thenAccept(terms -> begin(terms, owner.get().token()).ifPresent(at -> times.put(partition, at)))
                .toCompletableFuture();
    }

    private static Optional<Instant> begin(List<TermRecord> terms, long token) {
        return terms.stream()
                .filter(term -> term.token() == token)
                .map(TermRecord::from)
                .findFirst();
    }

    private WorkloadState state(
            WorkloadReader.Result read, List<Optional<Leader>> owners, Map<Integer, Instant> since) {
        Map<String, Integer> planned = new HashMap<>();
        Map<String, Integer> owned = new HashMap<>();
        List<PartitionState> partitions = new ArrayList<>();
        for (int partition = 0; partition < owners.size(); partition++) {
            int index = partition;
            Optional<String> target = read.plan().flatMap(plan -> plan.owner(index));
            Optional<Leader> owner = owners.get(partition);
            target.ifPresent(name -> planned.merge(name, 1, Integer::sum));
            owner.ifPresent(leader -> owned.merge(leader.candidate(), 1, Integer::sum));
            partitions.add(new PartitionState(
                    partition,
                    target,
                    owner.map(Leader::candidate),
                    owner.map(Leader::token).orElse(0L),
                    Optional.ofNullable(since.get(partition)),
                    Optional.ofNullable(read.settings().pins().get(partition))));
        }
        List<MemberState> members = new ArrayList<>();
        read.members()
                .forEach((name, member) -> members.add(new MemberState(
                        name,
                        member.weight(),
                        member.capacity(),
                        member.zone(),
                        member.draining() || read.settings().drained().contains(name),
                        member.labels(),
                        planned.getOrDefault(name, 0),
                        owned.getOrDefault(name, 0))));
        members.sort(Comparator.comparing(MemberState::name));
        return new WorkloadState(
                keys.workload(), read.settings().paused(), members, Collections.unmodifiableList(partitions));
    }

    /**
     * Pins a partition to a member, which then owns the partition whenever that member is present.
     *
     * <p>The future fails with an {@link IllegalArgumentException} if the workload has no such partition, or if
     * {@value WorkloadSettings#PINS_MAX} other partitions are already pinned. Before the first member has joined, the
     * number of partitions is unknown, so a pin of a partition that does not exist is accepted and has no effect.
     */
    public CompletableFuture<Void> pin(int partition, String member) {
        WorkloadKeys.requireMember(member);
        requirePartition(partition);
        return store.read(keys.plan())
                .thenCompose(plan -> {
                    plan.map(Entry::value).map(Plan::parse).ifPresent(present -> requirePlanned(partition, present));
                    return change(settings -> settings.pinned(partition, member));
                })
                .toCompletableFuture();
    }

    private void requirePlanned(int partition, Plan plan) {
        if (partition >= plan.partitions()) {
            throw new IllegalArgumentException("workload " + keys.workload() + " has no partition " + partition
                    + ": its partitions are 0 to " + (plan.partitions() - 1));
        }
    }

    /** Removes the {@linkplain #pin pin} of a partition. Has no effect if the partition is not pinned. */
    public CompletableFuture<Void> unpin(int partition) {
        requirePartition(partition);
        return change(settings -> settings.unpinned(partition));
    }

    /**
     * Makes a member hand over all its partitions and take none until {@link #undrain}, even after a restart of the
     * member. The future completes when the setting is stored, without waiting for the hand-over. It fails with an
     * {@link IllegalArgumentException} if {@value WorkloadSettings#DRAINED_MAX} other members are already drained.
     */
    public CompletableFuture<Void> drain(String member) {
        WorkloadKeys.requireMember(member);
        return change(settings -> settings.drained(member, true));
    }

    /** Lets a member take partitions again after {@link #drain}. */
    public CompletableFuture<Void> undrain(String member) {
        WorkloadKeys.requireMember(member);
        return change(settings -> settings.drained(member, false));
    }

    /**
     * Pauses rebalancing, so that partitions stay with their owners. A partition that loses its owner still gets a new
     * owner.
     */
    public CompletableFuture<Void> pause() {
        return change(settings -> settings.paused(true));
    }

    /** Resumes rebalancing after {@link #pause}. */
    public CompletableFuture<Void> resume() {
        return change(settings -> settings.paused(false));
    }

    private static void requirePartition(int partition) {
        if (partition < 0 || partition >= Plan.PARTITIONS_MAX) {
            throw new IllegalArgumentException("partition " + partition + " is not between 0 and "
                    + (Plan.PARTITIONS_MAX - 1) + ": use the number of a partition of this workload");
        }
    }

    private CompletableFuture<Void> change(UnaryOperator<WorkloadSettings> change) {
        return change(change, TRIES_MAX).toCompletableFuture();
    }

    private CompletionStage<Void> change(UnaryOperator<WorkloadSettings> change, int tries) {
        return store.read(keys.settings()).thenCompose(entry -> {
            WorkloadSettings present =
                    entry.map(Entry::value).map(WorkloadSettings::parse).orElse(WorkloadSettings.NONE);
            WorkloadSettings next = change.apply(present);
            if (next.equals(present)) {
                return CompletableFuture.completedStage(null);
            }
            return store.compareAndSet(
                            keys.settings(), entry.map(Entry::version).orElse(0L), next.text(), 0)
                    .thenCompose(swap -> {
                        if (swap instanceof CasResult.Written) {
                            return CompletableFuture.<@Nullable Void>completedStage(null);
                        }
                        return tries > 1
                                ? change(change, tries - 1)
                                : CompletableFuture.<Void>failedStage(new StoreException("the settings of workload "
                                        + keys.workload() + " were changed by others " + TRIES_MAX
                                        + " times in a row: try again"));
                    });
        });
    }
}
