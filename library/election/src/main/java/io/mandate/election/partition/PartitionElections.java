package io.mandate.election.partition;

import io.mandate.election.Election;
import io.mandate.election.ElectionBuilder;
import io.mandate.election.ElectionHealth;
import io.mandate.election.Term;
import io.mandate.election.internal.threads.WorkThreads;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.spi.retry.LogText;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages a member's elections, one for each partition that is assigned to it: joins them, resigns from them, and
 * tracks which partitions the member currently owns. Confined to the loop, except {@link #owned}.
 */
final class PartitionElections {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionMembership.class);

    /** Learns on the loop when a partition has been released. */
    interface Listener {
        /**
         * Called when no work of the partition runs here any more, and this member's key in its election is deleted.
         *
         * @param early whether the work returned or failed without being asked to finish
         */
        void released(int partition, boolean early);
    }

    private final PartitionMembershipOptions options;
    private final PartitionCampaigns campaigns;
    private final WorkThreads threads;
    private final Executor callbacks;
    private final Scheduler loop;
    private final Function<String, ElectionBuilder> builders;
    private final Listener listener;
    private final Starvation starvation;
    private final Map<Integer, Election> elections = new HashMap<>();
    private final Set<Integer> resigned = new HashSet<>();
    /** The terms whose work has begun and not returned, by partition. */
    private final ConcurrentSkipListMap<Integer, Term> terms = new ConcurrentSkipListMap<>();

    private CompletableFuture<Void> standbyCalls = CompletableFuture.completedFuture(null);

    /**
     * @param builders returns the builder for the election with a given name
     * @param notBegun is told how many owned partitions wait for a thread
     */
    PartitionElections(
            PartitionMembershipOptions options,
            PartitionCampaigns campaigns,
            WorkThreads threads,
            Executor callbacks,
            Scheduler loop,
            Function<String, ElectionBuilder> builders,
            Listener listener,
            IntConsumer notBegun) {
        this.starvation =
                new Starvation(options.keys().workload(), loop, this::withoutWork, this::isWaitingForAny, notBegun);
        this.options = options;
        this.campaigns = campaigns;
        this.threads = threads;
        this.callbacks = callbacks;
        this.loop = loop;
        this.builders = builders;
        this.listener = listener;
    }

    void campaign(int partition) {
        Election election = builders.apply(options.keys().election(partition)).join();
        elections.put(partition, election);
        starvation.watch();
        campaigns
                .campaign(election, term -> begin(partition, term), () -> terms.remove(partition), threads)
                .whenComplete((done, failure) -> election.closeAsync()
                        .whenComplete((closed, _) -> loop.execute(() -> released(partition, failure))));
    }

    /** Records that the work of a term begins, and returns the partition for that work. Runs on the work's thread. */
    private Partition begin(int partition, Term term) {
        terms.put(partition, term);
        return new Partition(options.keys().workload(), partition, term);
    }

    /** Returns the partitions that this member has won, and whose work does not run. */
    private Set<Integer> withoutWork() {
        return elections.entrySet().stream()
                .filter(each -> !terms.containsKey(each.getKey())
                        && !resigned.contains(each.getKey())
                        && each.getValue().health().state() == ElectionHealth.State.LEADING)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private boolean isWaitingForAny() {
        return !terms.keySet().containsAll(elections.keySet());
    }

    /** Asks the work of a partition to finish, and releases the partition when the work has returned. */
    void resign(int partition) {
        resigned.add(partition);
        Election election = elections.get(partition);
        if (election == null) {
            throw new AssertionError("partition " + partition + " has no election to resign from");
        }
        election.resign();
    }

    private void released(int partition, @Nullable Throwable failure) {
        elections.remove(partition);
        boolean early = !resigned.remove(partition);
        Throwable cause = failure == null ? null : Causes.unwrap(failure);
        if (early && cause != null && !(cause instanceof CancellationException)) {
            LOG.error(
                    "partition-work-failed workload={} partition={}",
                    LogText.word(options.keys().workload()),
                    partition,
                    cause);
        }
        listener.released(partition, early);
    }

    /** Tells the work for which partitions this member is the standby. The calls run on the executor, one at a time. */
    void standBy(List<Integer> partitions) {
        standbyCalls = standbyCalls
                .thenRunAsync(() -> campaigns.standBy(partitions), callbacks)
                .exceptionally(failure -> {
                    LOG.error(
                            "standby-callback-failed workload={}",
                            LogText.word(options.keys().workload()),
                            failure);
                    return null;
                });
    }

    /** The partitions whose work runs here, with their tokens. Thread-safe. */
    SortedMap<Integer, Long> owned() {
        SortedMap<Integer, Long> tokens = new TreeMap<>();
        terms.forEach((partition, term) -> tokens.put(partition, term.token()));
        return tokens;
    }
}
