package io.mandate.election.internal.jdbc.runs;

import io.mandate.election.Run;
import io.mandate.election.TermEndedException;
import io.mandate.election.guard.Guard;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.GuardedAction;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.internal.OutsideEffects;
import io.mandate.election.internal.RunSignals;
import io.mandate.election.internal.TermAccess;
import io.mandate.election.internal.jdbc.sql.SqlFailures;
import io.mandate.election.internal.run.RunContext;
import io.mandate.election.internal.threads.InterruptibleRun;
import io.mandate.election.spi.jdbc.JobTenant;
import io.mandate.election.spi.retry.LogText;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@code Pieces} of one run of an exactly-once job. The guard records each piece once for the slot and the piece's
 * name, so a repeated run skips the pieces that are recorded. The kinds of pieces differ in whether the work comes
 * within, before or after the transaction of that record. Confined to the run's thread, but for the pieces of
 * {@link #forEach}.
 */
public final class RunPieces {
    public static final int PIECES_MAX = 100_000;
    public static final int NAME_CHARS_MAX = 150;
    public static final int PARALLELISM_MAX = PieceThreads.COUNT_MAX;

    private static final Logger LOG = LoggerFactory.getLogger(RunLog.of("Pieces"));

    private static final GuardedAction<Connection> NOTHING = connection -> {};

    // The results of the first record of a piece that runs at most once, other than the initial empty one. The record
    // is changed in place, because a new record for each attempt would push the slot's earlier ones out of the table.
    private static final String NOT_SENT = "not-sent-1";
    private static final String SENT_AGAIN = "sent-again-1";

    /**
     * Stops a run in which no further piece can succeed. It is no exception, so that a loop does not take it for the
     * failure of one piece, and go on with the calls that it makes between them.
     */
    static final class Stop extends Error {
        private static final long serialVersionUID = 1L;

        /** What the run fails with. */
        final RuntimeException reason;

        Stop(RuntimeException reason) {
            super(reason.getMessage(), reason);
            this.reason = reason;
        }
    }

    private final RunUnits units;
    private final RunFence fence;
    private final Run run;
    private final Supplier<JobTenant> tenant;
    private final Predicate<Exception> saysNothingWasSent;
    private final RunSignals.PieceLog log;

    /** This object is the lock of the next four fields. */
    private final Set<String> done = new HashSet<>();

    private final Set<String> unfinished = new LinkedHashSet<>();
    private int records;
    private @Nullable Exception lastFailure;

    RunPieces(RunUnits units, Supplier<JobTenant> tenant, Predicate<Exception> saysNothingWasSent) {
        this.saysNothingWasSent = saysNothingWasSent;
        this.tenant = tenant;
        this.units = units;
        this.fence = units.fence();
        this.run = fence.run;
        this.log = RunSignals.of(run).map(RunSignals::pieces).orElse(RunSignals.PieceLog.NONE);
    }

    /** Runs work within the transaction of the record. */
    public void within(String name, GuardedAction<Connection> work) {
        piece(fence, name, 1, id -> units.once(id, work));
    }

    /**
     * Runs the work of each item within the transaction of its record, on several threads, and goes on after failures.
     */
    public <T> void forEach(
            Collection<? extends T> items,
            Function<? super T, String> names,
            int parallelism,
            Function<T, GuardedAction<Connection>> work) {
        if (parallelism < 1 || parallelism > PieceThreads.COUNT_MAX) {
            throw new IllegalArgumentException("job '" + run.job() + "' asks for " + parallelism
                    + " pieces at once: choose 1 to " + PieceThreads.COUNT_MAX);
        }
        requireThread(fence, "pieces.forEach");
        SequencedMap<String, GuardedAction<Connection>> all = new LinkedHashMap<>();
        for (T item : items) {
            String name = names.apply(item);
            requireAllowed(fence, name, items.size());
            if (all.put(name, work.apply(item)) != null) {
                throw comesTwice(name);
            }
        }
        Queue<Map.Entry<String, GuardedAction<Connection>>> open = new ConcurrentLinkedQueue<>(all.entrySet());
        // The threads would share a lock of the caller, which would then exclude none of them.
        boolean isUnderLock = RunContext.current().terms().nested().stream()
                .anyMatch(term -> TermAccess.stateOf(term).isOfLock());
        Optional<String> place = parallelism > 1 && all.size() > 1 && !isUnderLock ? units.place() : Optional.empty();
        if (place.isPresent()) {
            JobTenant own = tenant.get();
            PieceThreads threads = new PieceThreads(fence);
            // The first transaction of a term takes all lanes over, which the threads would otherwise do against each
            // other.
            stopIfHopeless(() -> units.isDone(idOf("piece", all.firstEntry().getKey())));
            threads.run(Math.min(parallelism, all.size()), ofThread -> {
                RunUnits its = new RunUnits(ofThread, units.inNewTransaction());
                if (own.equals(tenant.get()) && place.equals(its.place())) {
                    runAll(its, open, threads::hasFailed);
                }
            });
        }
        runAll(units, open, () -> false);
    }

    private void runAll(
            RunUnits ofThread, Queue<Map.Entry<String, GuardedAction<Connection>>> open, BooleanSupplier stops) {
        while (!stops.getAsBoolean()) {
            Map.Entry<String, GuardedAction<Connection>> next = open.poll();
            if (next == null) {
                return;
            }
            try {
                piece(ofThread.fence(), next.getKey(), 1, id -> ofThread.once(id, next.getValue()));
            } catch (RuntimeException failsTheRunAtItsEnd) {
                LOG.info(
                        "piece-failed job={} slot={} cause=\"{}\"",
                        job(),
                        run.slot(),
                        LogText.escaped(SqlFailures.summary(failsTheRunAtItsEnd)));
            }
        }
    }

    /** Runs work, and then records the piece. */
    public void beforeRecord(String name, GuardedAction<String> work) {
        piece(fence, name, 1, id -> {
            if (!units.isDone(id)) {
                JobTenant own = tenant.get();
                runOutside(name, id, work);
                unitsOf(own).once(id, NOTHING);
            }
        });
    }

    /**
     * Records the piece and then runs its work. A second record says that the work has ended, so that a later attempt
     * knows which piece is in doubt.
     */
    public void afterRecord(String name, GuardedAction<String> work) {
        AtomicReference<@Nullable Exception> thrown = new AtomicReference<>();
        piece(fence, name, 2, id -> {
            String ended = idOf("ended", name);
            boolean isNew = units.once(id, NOTHING);
            if (!isNew && units.isDone(ended)) {
                return;
            } else if (isNew || units.changeResult(id, NOT_SENT::equals, SENT_AGAIN)) {
                JobTenant own = tenant.get();
                thrown.set(runOnce(name, id, work, own));
                unitsOf(own).once(ended, NOTHING);
            } else if (units.once(ended, NOTHING)) {
                LOG.warn(
                        "piece-may-be-lost job={} slot={} piece={} cause=\"{}\"",
                        job(),
                        run.slot(),
                        LogText.word(name),
                        "an earlier attempt has stopped during this piece, which runs at most once");
                log.lost(name);
            }
            if (thrown.get() != null) {
                log.lost(name);
            }
        });
        Exception failure = thrown.get();
        if (failure instanceof InterruptedException) {
            Thread.currentThread().interrupt();
        }
        if (failure != null) {
            throw failure instanceof RuntimeException unchecked
                    ? unchecked
                    : new GuardException(
                            "piece '" + name + "' of job '" + run.job() + "' has failed: " + failure, failure);
        }
    }

    /**
     * Runs the work of a piece that runs at most once, and returns the exception by which the piece is lost, or null.
     * If the work has sent nothing, the piece is released for another attempt, and fails.
     */
    private @Nullable Exception runOnce(String name, String operationId, GuardedAction<String> work, JobTenant own)
            throws Exception {
        try {
            runOutside(name, operationId, work);
            return null;
        } catch (Exception failure) {
            if (saysNothingWasSent.test(failure)) {
                release(operationId, own);
                throw failure;
            }
            LOG.warn("piece-not-repeated job={} slot={} piece={}", job(), run.slot(), LogText.word(name), failure);
            return failure;
        }
    }

    /** Holds back an interruption of the run, which would end the wait for a connection and so lose the piece. */
    private void release(String operationId, JobTenant own) throws Exception {
        boolean wasInterrupted = Thread.interrupted();
        try {
            unitsOf(own).changeResult(operationId, any -> true, NOT_SENT);
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private String job() {
        return LogText.word(run.job());
    }

    private void runOutside(String name, String operationId, GuardedAction<String> work) throws Exception {
        OutsideEffects.announce(name);
        byte[] identity = (run.job() + "/" + operationId).getBytes(StandardCharsets.UTF_8);
        work.run(UUID.nameUUIDFromBytes(identity).toString());
    }

    /**
     * Returns the transactions for a record that follows a piece's work, which may have cleared or changed the tenant.
     */
    private RunUnits unitsOf(JobTenant own) {
        return own.equals(tenant.get()) ? units : new RunUnits(fence, work -> own.inNew(work::run));
    }

    private String idOf(String kind, String name) {
        return kind + "/" + run.slot() + (run.requested() ? "-requested/" : "/") + name;
    }

    /**
     * Checks that the piece may run, runs its steps, and notes whether they have succeeded.
     *
     * @param steps runs the piece, and receives the operation id of the piece's record
     */
    private void piece(RunFence ofThread, String name, int itsRecords, GuardedAction<String> steps) {
        requireThread(ofThread, "piece " + name);
        stopIfHopeless(() -> {
            begin(ofThread, name, itsRecords);
            fence.failures.requireNoRefusal();
            // JDBC ignores an interruption, so a hand-over would otherwise wait for all pieces.
            boolean isInterrupted = Thread.interrupted();
            if (RunSignals.of(run).filter(RunSignals::yields).isPresent()) {
                throw new Stop(new GuardException(
                        "'" + run.job() + "' leaves this instance, and its slot goes on with the next piece", null));
            } else if (isInterrupted) {
                throw new InterruptedException();
            }
            follow(name, steps);
            finish(name, itsRecords);
        });
    }

    private void requireThread(RunFence ofThread, String call) {
        if (RunThread.ownRun() != ofThread) {
            throw fence.failures.refuse(
                    call, "this is not the thread of its run. Run the pieces one by one, or use pieces.forEach", null);
        }
    }

    private synchronized void begin(RunFence ofThread, String name, int itsRecords) {
        unfinished.add(name);
        requireAllowed(ofThread, name, itsRecords);
    }

    private synchronized void finish(String name, int itsRecords) {
        unfinished.remove(name);
        done.add(name);
        records += itsRecords;
        fence.failures.pieceIsDone();
    }

    /** Throws the failure of a step as a {@link Stop} if no further piece can succeed, and otherwise unchecked. */
    private void stopIfHopeless(InterruptibleRun.Work step) {
        try {
            step.run();
        } catch (Exception failure) {
            synchronized (this) {
                lastFailure = failure;
            }
            RuntimeException thrown = unchecked(failure);
            if (isReplaced(failure) || Thread.currentThread().isInterrupted() || fence.failures.hasRefusal()) {
                throw new Stop(thrown);
            }
            throw thrown;
        }
    }

    private RuntimeException unchecked(Exception failure) {
        try {
            return GuardException.unchecked("job/" + run.job(), run.term(), failure);
        } catch (TermEndedException interruptedByItsEnd) {
            return interruptedByItsEnd;
        }
    }

    private boolean isReplaced(Exception failure) {
        return run.term().remaining().isZero()
                || SqlFailures.causes(failure).anyMatch(StaleTokenException.class::isInstance);
    }

    private void follow(String name, GuardedAction<String> steps) throws Exception {
        boolean isDone = false;
        log.begins(name);
        try {
            steps.run(idOf("piece", name));
            isDone = true;
        } finally {
            log.ends(name, isDone);
        }
    }

    /**
     * Fails the run if its work has caught the failure of a piece and gone on, so that a retry runs the missing pieces.
     * Also fails the run if its term has ended.
     */
    synchronized void requireComplete() {
        if (!unfinished.isEmpty()) {
            throw new GuardException(
                    "job '" + run.job() + "' has returned, but " + unfinished.size() + " of its pieces have"
                            + " failed, first '" + unfinished.iterator().next() + "'; the last failure was "
                            + lastFailure,
                    lastFailure);
        }
        run.term().requireValid(Duration.ZERO);
    }

    private IllegalArgumentException comesTwice(String name) {
        return new IllegalArgumentException("piece '" + name + "' of job '" + run.job()
                + "' comes twice in one run: give each piece a name of its own");
    }

    private synchronized void requireAllowed(RunFence ofThread, @Nullable String name, int itsRecords) {
        String piece = "piece '" + name + "' of job '" + run.job() + "' ";
        if (name == null || name.isEmpty() || name.length() > NAME_CHARS_MAX) {
            throw new IllegalArgumentException(piece + "needs a name of 1 to " + NAME_CHARS_MAX + " characters");
        }
        Guard.requireName("name of a piece", name);
        if (done.contains(name)) {
            throw comesTwice(name);
        }
        if (records + itsRecords > PIECES_MAX) {
            throw new IllegalStateException(
                    piece + "exceeds the limit of " + PIECES_MAX + " pieces in a run: use fewer, larger pieces");
        }
        if (!ofThread.isBetweenPieces()) {
            throw new IllegalStateException(piece + "begins within another piece: let that one return first");
        }
    }
}
