package io.mandate.election.internal.elections.queue;

import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.RequestLimits;
import io.mandate.election.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reads the candidates of elections from a store, in the order of their creation. Each read is linearizable.
 * Thread-safe.
 */
public final class ElectionQueue {
    /**
     * The factor by which the limit of a list request grows if the list contained no candidate. The first request asks
     * for one key, which is nearly always a candidate's key.
     */
    private static final int LIMIT_GROWTH = 100;

    private ElectionQueue() {}

    /**
     * The entry of the candidate that leads; empty if there is no candidate. Fails with a {@link StoreException} if
     * none is among the first {@value LeaseStore#LIST_MAX} keys that begin with the election's name and a slash, and
     * there may be more.
     */
    public static CompletionStage<Optional<Entry>> first(LeaseStore store, String election) {
        return first(store, election, 1);
    }

    private static CompletionStage<Optional<Entry>> first(LeaseStore store, String election, int limit) {
        return store.list(CandidateKeys.prefix(election), limit)
                .thenCompose(entries -> firstAmong(store, election, entries, limit));
    }

    private static CompletionStage<Optional<Entry>> firstAmong(
            LeaseStore store, String election, List<Entry> entries, int limit) {
        Optional<Entry> first = CandidateKeys.among(election, entries).stream().findFirst();
        if (first.isPresent() || entries.size() < limit) {
            return CompletableFuture.completedStage(first);
        }
        return limit < LeaseStore.LIST_MAX
                ? first(store, election, Math.min(LeaseStore.LIST_MAX, limit * LIMIT_GROWTH))
                : CompletableFuture.failedStage(crowded(election));
    }

    /**
     * As {@link #first}, for several elections. One request suffices, unless the first key of an election does not
     * belong to a candidate.
     *
     * @param elections the names of at most {@value LeaseStore#BATCH_MAX} elections
     * @return the first entry of each election, in the order of {@code elections}
     */
    public static CompletionStage<List<Optional<Entry>>> firstOfEach(LeaseStore store, List<String> elections) {
        return store.listAll(elections.stream().map(CandidateKeys::prefix).toList(), 1)
                .thenCompose(found -> {
                    CompletionStage<List<Optional<Entry>>> all = CompletableFuture.completedStage(new ArrayList<>());
                    for (int i = 0; i < elections.size(); i++) {
                        all = all.thenCombine(
                                firstAmong(store, elections.get(i), found.get(i), 1), ElectionQueue::appended);
                    }
                    return all;
                });
    }

    private static List<Optional<Entry>> appended(List<Optional<Entry>> before, Optional<Entry> next) {
        before.add(next);
        return before;
    }

    /**
     * All candidates among the first {@value LeaseStore#LIST_MAX} keys that begin with the election's name and a slash.
     * Fails as {@link #first} does if there is none among them.
     */
    public static CompletionStage<List<Entry>> all(LeaseStore store, String election) {
        return store.list(CandidateKeys.prefix(election), LeaseStore.LIST_MAX).thenCompose(entries -> {
            List<Entry> candidates = CandidateKeys.among(election, entries);
            return candidates.isEmpty() && entries.size() >= LeaseStore.LIST_MAX
                    ? CompletableFuture.failedStage(crowded(election))
                    : CompletableFuture.completedStage(candidates);
        });
    }

    /**
     * As {@link #first}, but first ends a dead leader's lease, for a caller that reads once and so would not see the
     * lease expire.
     */
    public static CompletionStage<Optional<Entry>> livingLeader(LeaseStore store, String election) {
        return living(
                store, () -> first(store, election), first -> first.stream().toList());
    }

    /**
     * As {@link #all}, but first ends the leases of dead candidates, for a caller that reads once and so would not see
     * the leases expire.
     */
    public static CompletionStage<List<Entry>> livingCandidates(LeaseStore store, String election) {
        return living(store, () -> all(store, election), candidates -> candidates);
    }

    /**
     * Lists the keys that begin with the election's name, after making sure that the first candidate's process is not
     * dead.
     */
    public static CompletionStage<List<Entry>> keysWithLivingLeader(LeaseStore store, String election) {
        return living(
                store,
                () -> store.list(CandidateKeys.prefix(election), LeaseStore.LIST_MAX),
                keys -> CandidateKeys.among(election, keys).stream().limit(1).toList());
    }

    /**
     * Repeats a read until none of its relevant keys is on an abandoned lease; see {@link LeaseStore#endIfAbandoned}.
     * The read is repeated only after one of those leases has ended.
     *
     * @param matter selects the relevant keys from the result of a read
     */
    public static <A> CompletionStage<A> living(
            LeaseStore store, Supplier<CompletionStage<A>> read, Function<A, List<Entry>> matter) {
        return read.get().thenCompose(found -> {
            List<Long> leases = matter.apply(found).stream()
                    .map(Entry::leaseId)
                    .filter(leaseId -> leaseId != 0)
                    .distinct()
                    .toList();
            return RequestLimits.oneByOne(leases, store::endIfAbandoned)
                    .thenCompose(ended -> ended.contains(true)
                            ? living(store, read, matter)
                            : CompletableFuture.completedStage(found));
        });
    }

    private static StoreException crowded(String election) {
        return new StoreException("the first " + LeaseStore.LIST_MAX + " keys below '" + CandidateKeys.prefix(election)
                + "' include no candidate of election " + election
                + ", and more cannot be listed: give the election a name that no other keys begin with");
    }
}
