package io.mandate.server.raft.group;

import io.mandate.raft.RaftCore;
import io.mandate.raft.Ready.ReadsReady;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.ReplicationException.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * Runs ReadIndex (Raft thesis §6.4) for one group: for clients' linearizable reads, and when this node must confirm
 * that it still leads. All that arrive in one iteration of the loop share one request to the Raft core, identified by a
 * ticket number. {@link #join} and the counters are thread-safe; everything else runs on the node's loop.
 */
final class ReadBarriers {
    /**
     * A read that takes longer than this counts as slow. It is the interval at which etcd repeats a ReadIndex request.
     */
    private static final long SLOW_NANOS = 500_000_000;

    /** Takes the place of the term in a read's result if the leader that confirmed the read is another node. */
    private static final long NOT_LEADING = 0;

    private record Reader(CompletableFuture<Long> done, boolean leadersOnly, long startNanos) {}

    /**
     * The readers that share a ticket. They first wait for the core's answer, which sets {@code index} and
     * {@code leaderTerm}, and then until the entry at {@code index} is applied.
     */
    private record Group(List<Reader> readers, long ticket, long index, long leaderTerm) {}

    private final long timeoutNanos;
    private final LongSupplier nanoTime;
    private final Queue<Reader> added = new ConcurrentLinkedQueue<>();
    private final Deque<Group> asked = new ArrayDeque<>();
    private final Deque<Group> answered = new ArrayDeque<>();
    private final LongAdder slow = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private volatile boolean stopped;

    /** @param nanoTime the loop's clock */
    ReadBarriers(long timeoutMillis, LongSupplier nanoTime) {
        this.timeoutNanos = timeoutMillis * 1_000_000;
        this.nanoTime = nanoTime;
    }

    /**
     * Adds a read; the caller then wakes the loop. Completes with the term in which this node leads, 0 if it does not.
     *
     * @param leadersOnly whether to fail with NOT_LEADER instead of completing with 0
     */
    CompletableFuture<Long> join(boolean leadersOnly) {
        Reader reader = new Reader(new CompletableFuture<>(), leadersOnly, nanoTime.getAsLong());
        added.add(reader);
        if (stopped) {
            fail(drain(), ReplicationException.stopping());
        }
        return reader.done;
    }

    private List<Reader> drain() {
        List<Reader> drained = new ArrayList<>();
        for (Reader next = added.poll(); next != null; next = added.poll()) {
            drained.add(next);
        }
        return drained;
    }

    private static void fail(List<Reader> readers, ReplicationException failure) {
        readers.forEach(reader -> reader.done.completeExceptionally(failure));
    }

    /** Requests a read index from the core for the reads that were added since the last iteration. */
    void begin(RaftCore core, boolean leads) {
        if (added.isEmpty()) {
            return;
        }
        List<Reader> readers = drain();
        if (!leads && readers.removeIf(ReadBarriers::isRefused) && readers.isEmpty()) {
            return;
        }
        asked.addLast(new Group(readers, core.requestRead(), 0, NOT_LEADING));
    }

    private static boolean isRefused(Reader reader) {
        if (reader.leadersOnly) {
            reader.done.completeExceptionally(ReplicationException.notLeader());
        }
        return reader.leadersOnly;
    }

    /** Records the read index for all reads up to a ticket. They are served once that index is applied. */
    void answered(ReadsReady ready) {
        while (!asked.isEmpty() && asked.getFirst().ticket() <= ready.ticket()) {
            Group group = asked.removeFirst();
            answered.addLast(new Group(group.readers(), group.ticket(), ready.index(), ready.leaderTerm()));
        }
    }

    /**
     * Completes the reads whose read index has been applied. Read indexes never decrease, so the queue is in their
     * order.
     */
    void applied(long appliedIndex) {
        while (!answered.isEmpty() && answered.getFirst().index() <= appliedIndex) {
            Group group = answered.removeFirst();
            long nowNanos = nanoTime.getAsLong();
            // Proofs of leadership go first, because lease renewals wait for them, and completing an ordinary read also
            // executes that read on this thread.
            serve(group, true, nowNanos);
            serve(group, false, nowNanos);
        }
    }

    private void serve(Group group, boolean proofs, long nowNanos) {
        for (Reader reader : group.readers()) {
            if (reader.leadersOnly == proofs) {
                if (nowNanos - reader.startNanos > SLOW_NANOS) {
                    slow.increment();
                }
                if (reader.leadersOnly && group.leaderTerm() == NOT_LEADING) {
                    reader.done.completeExceptionally(ReplicationException.notLeader());
                } else {
                    reader.done.complete(group.leaderTerm());
                }
            }
        }
    }

    boolean isEmpty() {
        return asked.isEmpty() && answered.isEmpty();
    }

    /** Fails overdue reads. */
    void expire(long nowNanos) {
        for (Deque<Group> groups : List.of(answered, asked)) {
            while (!groups.isEmpty() && nowNanos - groups.getFirst().readers().get(0).startNanos >= timeoutNanos) {
                List<Reader> readers = groups.removeFirst().readers();
                failed.add(readers.size());
                fail(readers, new ReplicationException(Kind.TIMED_OUT, "no majority has confirmed the read in time"));
            }
        }
    }

    /** The number of reads that took longer than {@link #SLOW_NANOS}. */
    long slow() {
        return slow.sum();
    }

    /** The reads that timed out. */
    long failed() {
        return failed.sum();
    }

    /** Fails all reads, and all that are added from now on. */
    void stop() {
        stopped = true;
        failAll(ReplicationException.stopping());
    }

    /** Fails the reads that wait now. */
    void failAll(ReplicationException failure) {
        fail(drain(), failure);
        for (Deque<Group> groups : List.of(answered, asked)) {
            groups.forEach(group -> fail(group.readers(), failure));
            groups.clear();
        }
    }
}
