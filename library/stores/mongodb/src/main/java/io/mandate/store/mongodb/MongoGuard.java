package io.mandate.store.mongodb;

import com.mongodb.MongoException;
import com.mongodb.WriteConcern;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.guard.Guard;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.GuardedWork;
import io.mandate.election.guard.NestedWrites;
import io.mandate.election.guard.OutcomeUnknownException;
import io.mandate.election.guard.StaleTokenException;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.spi.retry.LogText;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A guard that protects data in MongoDB with multi-document transactions. Each write checks the fencing token of its
 * term in the same transaction as the work's changes, and is refused if a term with a larger token has written.
 *
 * <pre>{@code
 * MongoGuard guard = MongoGuard.on(client, "shop").resource("invoices").build();
 * guard.runOnce(term, "invoice-2026-11", session -> invoices.insertOne(session, invoice));
 * }</pre>
 *
 * <p><b>The work must pass the session to every request.</b> A request without the session runs outside the
 * transaction, and is not guarded. The work cannot commit, abort or close the session.
 *
 * <p>A write first updates the resource's document in the collection {@code mandate_fence}, which blocks all other
 * writers until the transaction ends. If a transaction with a smaller token holds that document, the guard aborts that
 * transaction, so a paused leader does not block its successor. The first write creates the guard's three collections
 * if they are missing.
 *
 * <p>The work is retried after a transient error: until the timeout if it conflicts with another writer, and otherwise
 * for at most {@value GuardedTransaction#RUNS_MAX} runs.
 *
 * <p>{@link Guard} describes the exceptions. This class is thread-safe, and the writes of one term run one at a time in
 * the order of their calls.
 *
 * @apiNote For applications.
 */
public final class MongoGuard implements Guard<ClientSession> {
    private static final Logger LOG = LoggerFactory.getLogger(MongoGuard.class);

    private final MongoClient client;
    private final GuardOptions options;
    private final GuardCollections collections;
    private final NestedWrites nested;
    private final WriteQueues queues;

    /** The fence of the last term that advanced it in a transaction which the application had started. */
    private volatile Fence lastOfCaller = Fence.NONE;

    MongoGuard(MongoClient client, GuardOptions options, GuardCollections collections) {
        this.client = client;
        this.options = options;
        this.collections = collections;
        this.queues = new WriteQueues(options);
        this.nested = new NestedWrites(List.of(client, options.database(), options.resource()), options.resource());
    }

    /**
     * Returns a builder for a guard on this MongoDB deployment.
     *
     * @param client the client that the guarded work also uses; the guard never closes it
     * @param database the database for the guard's own collections, which must be the same for all candidates. The work
     *     may also write to other databases
     */
    public static MongoGuardBuilder on(MongoClient client, String database) {
        return new MongoGuardBuilder(client, database);
    }

    /**
     * Runs the work in one transaction, which reads from a snapshot and commits with a journaled majority write
     * concern.
     *
     * @throws GuardException in the cases that {@link Guard} describes, and if other writers held the resource for
     *     longer than the timeout
     * @throws OutcomeUnknownException if the commit and its retries failed, and it is not certain that the transaction
     *     was rolled back
     * @throws IllegalStateException if this method is called from within another write to the resource
     */
    @Override
    public <T extends @Nullable Object> T update(Term term, GuardedWork<ClientSession, T> work) {
        return write(term, session -> lend(term, session, work));
    }

    /**
     * Runs an operation like {@link #update}, unless an operation with the same id has already been committed.
     *
     * @see MongoGuardBuilder#retention
     */
    @Override
    public String once(Term term, String operationId, GuardedWork<ClientSession, String> operation) {
        Guard.requireName("operation id", operationId);
        return write(term, session -> {
            String before = own(term, () -> collections.operations().result(session, operationId));
            if (before != null) {
                return before;
            }
            String result = Guard.requireResult(operationId, lend(term, session, operation));
            return own(term, () -> collections.operations().record(session, term, operationId, result));
        });
    }

    /**
     * Records the term's token in a transaction that the caller or a framework has started. Earlier terms can then no
     * longer write, and all other writers are blocked until the transaction ends.
     *
     * <p>Abort the transaction after any exception. If this process is paused during the transaction, its successor
     * aborts the transaction.
     *
     * @throws MongoException if the driver throws it. Retry the transaction if the exception has the label
     *     {@code TransientTransactionError}, as {@link ClientSession#withTransaction} does
     * @throws StaleTokenException if a term with a larger token has written to the resource
     * @throws IllegalArgumentException if the session has no active transaction, or the transaction's write concern is
     *     not {@code majority}
     */
    public void fence(Term term, ClientSession session) {
        WriteConcern concern =
                session.hasActiveTransaction() ? session.getTransactionOptions().getWriteConcern() : null;
        if (concern == null || !"majority".equals(concern.getWObject())) {
            throw new IllegalArgumentException("the fence of " + options.resource() + " needs a transaction with the"
                    + " write concern majority, or a failover could undo it: begin one, or let the guard do so by"
                    + " update(…)");
        }
        term.requireValid(Duration.ZERO);
        collections.create();
        Fence own = Fence.of(term);
        forSpeed(() -> {
            // Abort the predecessors' transactions in advance, because a conflict would abort the caller's transaction,
            // and not every framework retries it.
            if (!own.equals(lastOfCaller)) {
                collections.predecessors().abort(term, false);
            }
            collections.writers().announceCaller(session, term);
        });
        try {
            collections.fence().advance(session, term);
            lastOfCaller = own;
        } catch (MongoException failure) {
            if (Failures.has(failure, Failures.WRITE_CONFLICT)) {
                forSpeed(() -> collections.predecessors().abort(term, true));
            }
            throw failure;
        }
    }

    /**
     * Runs requests outside the caller's transaction and ignores their failure, because they only spare a successor a
     * wait.
     */
    private static void forSpeed(Runnable requests) {
        try {
            requests.run();
        } catch (MongoException failure) {
            // Only log the failure. The transaction will meet the same problem, and its error has the label that makes
            // callers retry it.
            LOG.debug("writers-unavailable cause=\"{}\"", LogText.escaped(Causes.describe(failure)));
        }
    }

    /**
     * Runs an operation like {@link #once(Term, String, GuardedWork)} in the caller's transaction, after
     * {@linkplain #fence(Term, ClientSession) fencing} that transaction. The operation and its result take effect only
     * when the caller commits.
     */
    public String once(
            Term term, ClientSession session, String operationId, GuardedWork<ClientSession, String> operation) {
        Guard.requireName("operation id", operationId);
        fence(term, session);
        String before = collections.operations().result(session, operationId);
        if (before != null) {
            return before;
        }
        String result;
        try {
            result = Guard.requireResult(operationId, lend(term, session, operation));
        } catch (Exception failure) {
            throw GuardException.unchecked(options.resource(), term, failure);
        }
        return collections.operations().record(session, term, operationId, result);
    }

    private <T extends @Nullable Object> T lend(Term term, ClientSession session, GuardedWork<ClientSession, T> work)
            throws Exception {
        return nested.run(term, () -> work.run(LentSession.of(session)));
    }

    /**
     * Runs one of the guard's own requests, and translates a failure that is not transient. Otherwise the driver's
     * exception would look like an exception of the application's work, which is passed on unchanged.
     */
    private <T extends @Nullable Object> T own(Term term, Supplier<T> request) {
        try {
            return request.get();
        } catch (MongoException failure) {
            throw Failures.isTransient(failure) ? failure : options.notWritten(term, failure);
        }
    }

    private <T extends @Nullable Object> T write(Term term, GuardedWork<ClientSession, T> work) {
        nested.refuse(term);
        term.requireValid(Duration.ZERO);
        return queues.<T>run(term, () -> GuardedTransaction.run(client, options, collections, term, work));
    }
}
