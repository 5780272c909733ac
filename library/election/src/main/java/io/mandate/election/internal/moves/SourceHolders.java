package io.mandate.election.internal.moves;

import io.mandate.election.internal.TermOrigin;
import io.mandate.election.internal.elections.origin.Origins;
import io.mandate.election.internal.elections.queue.CandidateKeys;
import io.mandate.election.internal.elections.queue.ElectionQueue;
import io.mandate.election.internal.elections.queue.TimedKeys;
import io.mandate.election.internal.time.Scheduler;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.Entry;
import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.RequestLimits;
import io.mandate.election.store.StoreException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out which of the moved locks, elections and partitions are still held in the source store of a move, and polls
 * until their holders have finished. A holder that is still there at the second poll is asked to hand over.
 * Thread-safe.
 */
final class SourceHolders {
    private static final Logger LOG = LoggerFactory.getLogger(SourceHolders.class);
    private static final long POLL_NANOS = 200_000_000;
    private static final int HAND_OVER_REQUESTS_MAX = 64;
    private static final int NAMED_MAX = 5;
    private static final long NOT_SEEN = -1;

    /**
     * What a search has found besides the queues.
     *
     * @param complete false if the store may have omitted holders
     */
    record Found(List<String> timedLocks, boolean complete) {}

    private final MoveSettings move;
    private final LeaseStore store;
    private final Scheduler loop;

    /** For each queue, the creation version of the key that was first at the first poll. Later keys do not count. */
    private final NavigableMap<String, Long> holders = new TreeMap<>();

    private final Map<String, HandOverRequest> asked = new TreeMap<>();
    private CompletableFuture<Void> holdsClosed = CompletableFuture.allOf();
    private CompletableFuture<List<Entry>> scan = CompletableFuture.completedFuture(List.of());
    private volatile boolean hasSearched;
    private boolean closed;

    SourceHolders(MoveSettings move, Scheduler loop) {
        this.move = move;
        this.store = move.sourceStore();
        this.loop = loop;
    }

    /**
     * Searches the source for the queues of candidates with these names or below them, and adds them to the queues that
     * are polled.
     */
    CompletionStage<Found> find(List<String> names) {
        List<String> prefixes = Stream.concat(
                        names.stream().map(CandidateKeys::prefix),
                        names.stream().filter(TimedKeys::canBeWithin).map(TimedKeys::prefix))
                .distinct()
                .toList();
        Predicate<String> moved = found -> names.stream().anyMatch(name -> TermOrigin.isWithin(found, name));
        return beginScan(prefixes)
                .exceptionallyCompose(failure -> withoutScan(prefixes, failure))
                .thenApply(entries -> {
                    List<String> queues = entries.stream()
                            .flatMap(SourceHolders::queueOf)
                            .filter(moved)
                            .toList();
                    queues.forEach(this::add);
                    hasSearched = true;
                    boolean full = entries.size() >= LeaseStore.LIST_MAX;
                    if (full && queues.isEmpty()) {
                        warnOfUnseenHolders(
                                "at least " + LeaseStore.LIST_MAX + " other keys are below the moved names");
                    }
                    return new Found(
                            entries.stream()
                                    .flatMap(entry -> TimedKeys.lockOf(entry.key()).stream())
                                    .filter(moved)
                                    .toList(),
                            !full || queues.isEmpty());
                });
    }

    private synchronized CompletionStage<List<Entry>> beginScan(List<String> prefixes) {
        requireOpen();
        scan = store.scan(prefixes).toCompletableFuture();
        return scan;
    }

    private void requireOpen() {
        if (closed) {
            throw new StoreException("the move has been given up");
        }
    }

    synchronized boolean isSearching() {
        return !scan.isDone();
    }

    /** Whether {@link #find} has succeeded. */
    boolean hasSearched() {
        return hasSearched;
    }

    private static Stream<String> queueOf(Entry entry) {
        String election = entry.key().substring(0, entry.key().lastIndexOf('/'));
        return Stream.of(election)
                .filter(name -> CandidateKeys.isCandidate(name, entry) && !name.startsWith(Origins.PREFIX));
    }

    /**
     * Falls back to listing keys if the store cannot scan. An application's own store adapter may not implement scans.
     */
    private CompletionStage<List<Entry>> withoutScan(List<String> prefixes, Throwable failure) {
        if (!(Causes.unwrap(failure) instanceof UnsupportedOperationException unsupported)) {
            return CompletableFuture.failedStage(failure);
        }
        warnOfUnseenHolders(String.valueOf(unsupported.getMessage()));
        return RequestLimits.oneByOne(prefixes, prefix -> store.list(prefix, LeaseStore.LIST_MAX))
                .thenApply(lists -> lists.stream().flatMap(List::stream).toList());
    }

    private void warnOfUnseenHolders(String cause) {
        LOG.warn(
                "move-cannot-find-holders move={} cause=\"{}\" consequence=\"{}\"",
                LogText.word(move.name()),
                LogText.escaped(cause),
                "a held lock below a moved name can get a second holder, and only a guard keeps their writes apart");
    }

    synchronized void add(String queue) {
        holders.putIfAbsent(queue, NOT_SEEN);
    }

    synchronized void ignore(Predicate<String> queues) {
        holders.keySet().removeIf(queues);
    }

    /** Returns the queues whose holder has not been seen to finish. */
    synchronized List<String> remaining() {
        return List.copyOf(holders.keySet());
    }

    /** Polls each remaining queue once. */
    CompletionStage<Void> pollOnce() {
        List<String> queues = remaining();
        List<List<String>> batches = IntStream.iterate(
                        0, from -> from < queues.size(), from -> from + LeaseStore.BATCH_MAX)
                .mapToObj(from -> queues.subList(from, Math.min(queues.size(), from + LeaseStore.BATCH_MAX)))
                .toList();
        return Steps.forEach(
                        batches,
                        batch -> ElectionQueue.firstOfEach(store, batch)
                                .thenAccept(firsts -> IntStream.range(0, batch.size())
                                        .filter(i -> saw(batch.get(i), firsts.get(i)))
                                        .mapToObj(batch::get)
                                        .forEach(this::askToHandOver)))
                .thenCompose(polled -> Steps.forAll(requests(), HandOverRequest::wakeLeader));
    }

    private synchronized List<HandOverRequest> requests() {
        return List.copyOf(asked.values());
    }

    /** Records the first key of a queue, and returns whether its holder should now be asked to hand over. */
    private synchronized boolean saw(String queue, Optional<Entry> first) {
        long seen = holders.getOrDefault(queue, NOT_SEEN);
        requireOpen();
        if (first.isPresent() && seen == NOT_SEEN) {
            holders.put(queue, first.get().creation());
        } else if (first.isEmpty() || first.get().creation() != seen) {
            holders.remove(queue);
            withdrawRequest(queue);
        } else {
            return asked.size() < HAND_OVER_REQUESTS_MAX && !asked.containsKey(queue);
        }
        return false;
    }

    private void askToHandOver(String queue) {
        HandOverRequest request = new HandOverRequest(move.target().ofMove(store, queue));
        synchronized (this) {
            asked.put(queue, request);
            if (closed) {
                withdrawRequest(queue);
            }
        }
    }

    private void withdrawRequest(String queue) {
        HandOverRequest request = asked.remove(queue);
        if (request != null) {
            holdsClosed = CompletableFuture.allOf(holdsClosed, request.withdraw());
        }
    }

    /** Completes when no holder remains. */
    CompletionStage<Void> awaitEnd() {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        poll(ended);
        return ended;
    }

    private void poll(CompletableFuture<Void> ended) {
        pollOnce().whenComplete((polled, failure) -> {
            if (failure != null) {
                ended.completeExceptionally(failure);
            } else if (remaining().isEmpty()) {
                ended.complete(null);
            } else {
                Steps.pause(loop, POLL_NANOS).thenRun(() -> poll(ended));
            }
        });
    }

    /** Names some of the remaining queues, for a message. */
    List<String> awaited() {
        return remaining().stream()
                .limit(NAMED_MAX)
                .map(queue -> queue + " in " + store.guarantees().store())
                .toList();
    }

    synchronized CompletableFuture<Void> close() {
        closed = true;
        scan.cancel(false);
        List.copyOf(asked.keySet()).forEach(this::withdrawRequest);
        return holdsClosed;
    }
}
