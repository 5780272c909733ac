package io.mandate.election.job;

import io.mandate.election.Run;
import io.mandate.election.guard.Guard;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.GuardedAction;
import java.sql.Connection;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of {@link Pieces} for one run of a guarded job. Each piece is a transaction that the guard runs
 * once for the slot and the piece's name, so a repeated run skips the pieces that have committed. Confined to the run's
 * thread.
 */
final class RunPieces implements Pieces {
    @FunctionalInterface
    interface Operations {
        void once(String operationId, GuardedAction<Connection> work) throws Exception;
    }

    private final RunFence fence;
    private final Operations operations;
    private final Set<String> done = new HashSet<>();
    private final Set<String> unfinished = new LinkedHashSet<>();
    private @Nullable Exception lastFailure;

    RunPieces(RunFence fence, Operations operations) {
        this.fence = fence;
        this.operations = operations;
    }

    @Override
    public void once(String name, Runnable work) {
        onConnection(name, connection -> work.run());
    }

    void onConnection(String name, GuardedAction<Connection> work) {
        Run run = fence.run;
        if (RunThread.ownRun() != fence) {
            throw fence.refuse("piece " + name, "this is not the thread of its run. Run the pieces one by one", null);
        }
        try {
            unfinished.add(name);
            requireAllowed(name);
            fence.requireNoRefusal();
            if (Thread.interrupted()) {
                // JDBC ignores an interruption, so a hand-over would otherwise wait for all pieces.
                throw new InterruptedException();
            }
            commit("piece/" + run.slot() + (run.requested() ? "-requested/" : "/") + name, work);
            unfinished.remove(name);
            done.add(name);
        } catch (Exception failure) {
            lastFailure = failure;
            throw GuardException.unchecked("job/" + run.job(), run.term(), failure);
        }
    }

    private void commit(String operationId, GuardedAction<Connection> work) throws Exception {
        fence.isBetweenPieces = false;
        try {
            operations.once(operationId, work);
        } finally {
            fence.isBetweenPieces = true;
        }
    }

    /** Fails a run that has caught failures and gone on, so that a retry makes up for what is missing. */
    void requireComplete() {
        if (!unfinished.isEmpty()) {
            throw new GuardException(
                    "job '" + fence.run.job() + "' has returned, but " + unfinished.size() + " of its pieces have"
                            + " failed, first '" + unfinished.iterator().next() + "'; the last failure was "
                            + lastFailure,
                    lastFailure);
        }
        fence.run.term().requireValid(Duration.ZERO);
    }

    private void requireAllowed(String name) {
        String piece = "piece '" + name + "' of job '" + fence.run.job() + "' ";
        if (name.isEmpty() || name.length() > NAME_CHARS_MAX) {
            throw new IllegalArgumentException(piece + "needs a name of 1 to " + NAME_CHARS_MAX + " characters");
        }
        Guard.requireName("name of a piece", name);
        if (done.contains(name)) {
            throw new IllegalArgumentException(piece + "comes twice in one run: give each piece a name of its own");
        }
        if (done.size() == PIECES_MAX) {
            throw new IllegalStateException(piece + "comes after " + PIECES_MAX + " others: make them larger");
        }
        if (!fence.isBetweenPieces) {
            throw new IllegalStateException(piece + "begins within another piece: let that one return first");
        }
    }
}
