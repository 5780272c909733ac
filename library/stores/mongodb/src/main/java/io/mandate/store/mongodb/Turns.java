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
final class Turns {
    private static final class Turn {
        private final ReentrantLock lock = new ReentrantLock(true);
        private int writes;
    }

    private final GuardOptions options;
    private final Map<Fence, Turn> byTerm = new HashMap<>();

    Turns(GuardOptions options) {
        this.options = options;
    }

    <T extends @Nullable Object> T run(Term term, Supplier<T> write) {
        Turn turn = enter(term);
        try {
            if (!turn.lock.tryLock(options.timeout().toNanos(), TimeUnit.NANOSECONDS)) {
                throw GuardException.nothingWritten(
                        options.resource(),
                        "it waited for other writes for " + options.timeout().toMillis()
                                + " ms; make them shorter, or raise the timeout",
                        null);
            }
            try {
                return write.get();
            } finally {
                turn.lock.unlock();
            }
        } catch (InterruptedException interrupted) {
            throw GuardException.unchecked(options.resource(), term, interrupted);
        } finally {
            leave(term, turn);
        }
    }

    private synchronized Turn enter(Term term) {
        Turn turn = byTerm.computeIfAbsent(Fence.of(term), first -> new Turn());
        turn.writes++;
        return turn;
    }

    private synchronized void leave(Term term, Turn turn) {
        if (--turn.writes == 0) {
            byTerm.remove(Fence.of(term));
        }
    }
}
