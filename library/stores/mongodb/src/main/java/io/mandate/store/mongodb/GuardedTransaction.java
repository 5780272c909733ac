package io.mandate.store.mongodb;

import com.mongodb.ClientSessionOptions;
import com.mongodb.MongoException;
import com.mongodb.MongoInterruptedException;
import com.mongodb.MongoOperationTimeoutException;
import com.mongodb.ReadConcern;
import com.mongodb.ReadPreference;
import com.mongodb.TransactionOptions;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import io.mandate.election.Term;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.GuardedWork;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Executes one write of a {@link MongoGuard}: it starts a transaction, advances the fence, runs the work and commits,
 * with retries after transient errors. Confined to its thread. The outcome is reported as follows:
 *
 * <pre>
 * written       a commit returned
 * not written   no commit was sent, or the server answered that the transaction is aborted
 * unknown       everything else
 * </pre>
 */
final class GuardedTransaction {
    /**
     * The work is given up after this many transient errors, not counting conflicts with other writers. It is also
     * given up once it has run this many times and the timeout has passed.
     */
    static final int RUNS_MAX = 10;

    /**
     * The maximum number of attempts to commit. Retrying is safe, because MongoDB answers a repeated commit with the
     * outcome of the first one, even after a failover.
     */
    private static final int COMMITS_MAX = 3;

    private static final TransactionOptions SNAPSHOT = TransactionOptions.builder()
            .readPreference(ReadPreference.primary())
            .readConcern(ReadConcern.SNAPSHOT)
            .writeConcern(Majority.JOURNALED)
            .build();

    private final ClientSession session;
    private final GuardOptions options;
    private final GuardCollections collections;
    private final Term term;
    private boolean committed;

    private GuardedTransaction(ClientSession session, GuardOptions options, GuardCollections collections, Term term) {
        this.session = session;
        this.options = options;
        this.collections = collections;
        this.term = term;
    }

    static <T extends @Nullable Object> T run(
            MongoClient client,
            GuardOptions options,
            GuardCollections collections,
            Term term,
            GuardedWork<ClientSession, T> work) {
        ClientSession session;
        try {
            collections.create();
            session = client.startSession(ClientSessionOptions.builder()
                    .causallyConsistent(true)
                    .defaultTimeout(options.timeout().toMillis(), TimeUnit.MILLISECONDS)
                    .build());
        } catch (MongoException failure) {
            throw options.notWritten(term, failure);
        }
        GuardedTransaction transaction = new GuardedTransaction(session, options, collections, term);
        try {
            return transaction.untilCommitted(work);
        } finally {
            transaction.end();
        }
    }

    private <T extends @Nullable Object> T untilCommitted(GuardedWork<ClientSession, T> work) {
        long deadlineNanos = System.nanoTime() + options.timeout().toNanos();
        int errors = 0;
        for (int runs = 1; ; runs++) {
            begin();
            try {
                T result = work.run(session);
                term.requireValid(Duration.ZERO);
                commit();
                return result;
            } catch (Exception failure) {
                if (failure instanceof MongoInterruptedException interrupted) {
                    throw options.notWritten(term, interrupted);
                }
                if (failure instanceof MongoOperationTimeoutException) {
                    throw GuardException.nothingWritten(
                            options.resource(),
                            "its transaction took more than "
                                    + options.timeout().toMillis()
                                    + " ms; see whether the primary answers, shorten the work, or raise the timeout",
                            failure);
                }
                if (!Failures.isTransient(failure)) {
                    throw GuardException.unchecked(options.resource(), term, failure);
                }
                errors += Failures.isContention(failure) ? 0 : 1;
                if (errors == RUNS_MAX || (runs >= RUNS_MAX && System.nanoTime() - deadlineNanos >= 0)) {
                    throw givenUp(failure, runs);
                }
            }
            abort();
            options.pause(term, runs - 1);
        }
    }

    private GuardException givenUp(Exception failure, int runs) {
        String remedy = Failures.has(failure, Failures.NO_SUCH_TRANSACTION)
                ? "any error aborts a transaction, so let the work catch none, and end within a minute"
                : "shorten the transactions of other writers of these documents, or raise the timeout";
        return GuardException.nothingWritten(
                options.resource(),
                "MongoDB aborted the transaction " + runs + " times: " + options.reason(failure) + "; " + remedy,
                failure);
    }

    /**
     * Starts a transaction that holds the fence. It retries while another transaction holds the fence, because MongoDB
     * fails a conflicting transaction instead of letting it wait.
     */
    private void begin() {
        long deadlineNanos = System.nanoTime() + options.timeout().toNanos();
        for (int failures = 0; ; failures++) {
            term.requireValid(Duration.ZERO);
            try {
                if (tryToBegin(failures == 0)) {
                    return;
                }
            } catch (MongoException failure) {
                if (!Failures.isTransient(failure) || System.nanoTime() - deadlineNanos >= 0) {
                    throw options.notWritten(term, failure);
                }
                abort();
            }
            if (System.nanoTime() - deadlineNanos >= 0) {
                throw GuardException.nothingWritten(
                        options.resource(),
                        "another transaction has held its fence for "
                                + options.timeout().toMillis()
                                + " ms; try again, MongoDB ends one after transactionLifetimeLimitSeconds",
                        null);
            }
            options.pause(term, failures);
        }
    }

    /** Tries to start a transaction that holds the fence. Returns false if another transaction holds it. */
    private boolean tryToBegin(boolean first) {
        if (first) {
            collections.writers().announce(session, term);
        }
        session.startTransaction(SNAPSHOT);
        try {
            collections.fence().advance(session, term);
            collections.writers().withdrawOnCommit(session, term);
            return true;
        } catch (MongoException failure) {
            if (!Failures.has(failure, Failures.WRITE_CONFLICT)) {
                throw failure;
            }
            abort();
            collections.predecessors().abort(term, true);
            return false;
        }
    }

    private void commit() {
        long deadlineNanos = System.nanoTime() + options.timeout().toNanos();
        for (int commits = 1; !committed; commits++) {
            try {
                session.commitTransaction();
                committed = true;
            } catch (RuntimeException failure) {
                if (Failures.provesRollback(failure)) {
                    throw failure;
                }
                if (commits == COMMITS_MAX
                        || System.nanoTime() - deadlineNanos >= 0
                        || Thread.currentThread().isInterrupted()) {
                    throw options.unknown(failure);
                }
            }
        }
    }

    private void abort() {
        if (session.hasActiveTransaction()) {
            session.abortTransaction();
        }
    }

    /**
     * Closes the session, and aborts the transaction unless it has committed. The interrupt flag is cleared meanwhile,
     * because the end of a term interrupts the work, and the driver sends nothing for an interrupted thread.
     */
    private void end() {
        boolean interrupted = Thread.interrupted();
        try (session) {
            if (!committed) {
                // A successor may be about to kill this session, so the driver must not lend it to other requests.
                session.getServerSession().markDirty();
                abort();
                collections.writers().withdraw(session);
            }
        } catch (MongoException | IllegalStateException unreachableOrClosed) {
            // Ignore the failure. The server or the next leader ends the transaction, and the outcome that is reported
            // for the write remains correct.
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
