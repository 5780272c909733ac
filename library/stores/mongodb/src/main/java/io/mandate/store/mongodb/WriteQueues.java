package io.mandate.store.mongodb;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.guard.GuardException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the guarded writes of each term one at a time, in arrival order. They wait on a lock in this process, where they
 * use no connection, instead of conflicting in MongoDB. Each term has its own queue, so a write that hangs does not
 * block a later term. Thread-safe.
 */
final class WriteQueues {
    private static final class WriteQueue {
        private final ReentrantLock lock = new ReentrantLock(true);
        private int writes;
    }

    private final GuardOptions options;
    private final Map<Fence, WriteQueue> byTerm = new HashMap<>();

    WriteQueues(GuardOptions options) {
        this.options = options;
    }

    <T extends @Nullable Object> T run(Term term, Supplier<T> write) {
        WriteQueue queue = enter(term);
        try {
            if (!queue.lock.tryLock(options.timeout().toNanos(), TimeUnit.NANOSECONDS)) {
                throw GuardException.nothingWritten(
                        options.resource(),
                        "it waited for other writes for " + options.timeout().toMillis()
                                + " ms; make them shorter, or raise the timeout",
                        null);
            }
            try {
                return write.get();
            } finally {
                queue.lock.unlock();
            }
        } catch (InterruptedException interrupted) {
            throw GuardException.unchecked(options.resource(), term, interrupted);
        } finally {
            leave(term, queue);
        }
    }

    private synchronized WriteQueue enter(Term term) {
        WriteQueue queue = byTerm.computeIfAbsent(Fence.of(term), first -> new WriteQueue());
        queue.writes++;
        return queue;
    }

    private synchronized void leave(Term term, WriteQueue queue) {
        if (--queue.writes == 0) {
            byTerm.remove(Fence.of(term));
        }
    }
}
