package io.mandate.store.mongodb;

import com.mongodb.MongoCommandException;
import com.mongodb.client.MongoDatabase;
import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.spi.StoredElections;
import io.mandate.election.spi.retry.LogText;
import io.mandate.store.mongodb.WriterCollection.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Aborts the open guarded transactions of earlier leaders by killing their sessions, so that a paused leader does not
 * block its successor. The transaction of a killed session can never commit. MongoDB itself would abort it only after a
 * minute, by default. Thread-safe.
 *
 * <p>A session that belongs to the application may have moved on to other work. So it is killed only if the server
 * shows that the guarded transaction is still open.
 */
final class Predecessors {
    private static final Logger LOG = LoggerFactory.getLogger(Predecessors.class);

    /**
     * How long a term is blocked by an invisible transaction before it warns. Such a transaction may simply have ended
     * a moment ago.
     */
    private static final long UNSEEN_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

    /**
     * An open transaction, as the server lists it.
     *
     * @param session the session's {@code id}, and the {@code uid} of its user
     * @param transaction the transaction's number within the session
     */
    private record Open(BsonDocument session, long transaction) {
        boolean isOf(Writer writer) {
            return session.getBinary("id").equals(writer.session().getBinary("id"))
                    && writer.transaction().orElse(transaction) == transaction;
        }
    }

    /** When a term first met a transaction that it could not see. */
    private record Wait(Fence term, long sinceNanos) {}

    private final MongoDatabase admin;
    private final FenceCollection fences;
    private final WriterCollection writers;
    private final String resource;
    private final AtomicReference<Wait> wait = new AtomicReference<>(new Wait(Fence.NONE, 0));
    private final AtomicBoolean warned = new AtomicBoolean();

    /**
     * Creates the object for one resource.
     *
     * @param fences the resource's fence, which this class reads outside of transactions
     */
    Predecessors(MongoDatabase admin, FenceCollection fences, WriterCollection writers, String resource) {
        this.admin = admin;
        this.fences = fences;
        this.writers = writers;
        this.resource = resource;
    }

    /**
     * Aborts the transactions of terms with smaller tokens, unless the fence refuses this term.
     *
     * @param blocked whether the term has just met a write conflict at the fence
     * @throws io.mandate.election.guard.GuardException as {@link Fence#admit} does
     */
    void abort(Term term, boolean blocked) {
        List<Writer> earlier = writers.below(term.token());
        if (earlier.isEmpty()) {
            return;
        }
        Fence committed = fences.committed();
        Fence own = committed.admit(resource, term);
        if (earlier.stream().anyMatch(writer -> writer.token() < committed.token())) {
            writers.forgetCallersBelow(committed.token());
        }
        // Abort the writers of this term's election and of the election that the fence names. Abort the writers of
        // other elections only if this term's election was moved, because before the term's first write only a move
        // makes their tokens comparable with its token.
        boolean moved = StoredElections.creationOf(term) != term.token();
        List<Writer> holders = earlier.stream()
                .filter(writer -> writer.token() >= committed.token())
                .filter(writer -> moved
                        || writer.election().equals(term.election())
                        || writer.election().equals(committed.election()))
                .toList();
        if (!holders.isEmpty() && !kill(holders) && blocked && !own.equals(committed)) {
            Wait first = wait.updateAndGet(last -> last.term.equals(own) ? last : new Wait(own, System.nanoTime()));
            if (System.nanoTime() - first.sinceNanos > UNSEEN_NANOS_MAX) {
                warn("its transaction is not visible", "inprog and killAnySession");
            }
        }
    }

    /**
     * Kills the writers' sessions. Returns false if a writer's transaction may be open under another user, and so
     * invisible.
     */
    private boolean kill(List<Writer> holders) {
        List<Open> ofAllUsers = open("allUsers: true");
        List<Open> visible = ofAllUsers != null ? ofAllUsers : openOfThisUser();
        boolean found = false;
        for (Writer holder : holders) {
            Optional<Open> open = visible == null
                    ? Optional.empty()
                    : visible.stream().filter(each -> each.isOf(holder)).findFirst();
            found |= open.isPresent();
            if (open.isPresent() || holder.transaction().isEmpty()) {
                // Prefer the session id that the server reported: without its uid, the server assumes that the session
                // is this user's.
                kill(open.map(Open::session).orElse(holder.session()));
            }
        }
        return found || ofAllUsers != null;
    }

    private void kill(BsonDocument session) {
        try {
            admin.runCommand(new BsonDocument("killSessions", new BsonArray(List.of(session))));
        } catch (MongoCommandException refused) {
            // Only warn, because killing the session just saves time. The strict Stable API and some hosted tiers lack
            // the command.
            warn(refused.getErrorMessage(), "killAnySession");
        }
    }

    /**
     * Returns this user's open transactions. Without the privilege {@code inprog}, a router shows only those that have
     * passed through that router.
     */
    private @Nullable List<Open> openOfThisUser() {
        return open("localOps: true");
    }

    /** Returns the open transactions, or null if the server refuses to list them. */
    private @Nullable List<Open> open(String option) {
        List<BsonDocument> pipeline = List.of(
                BsonDocument.parse("{$currentOp: {idleSessions: true, " + option + "}}"),
                BsonDocument.parse("{$match: {lsid: {$exists: true}, 'transaction.parameters': {$exists: true}}}"),
                BsonDocument.parse(
                        "{$project: {'lsid.id': 1, 'lsid.uid': 1, n: '$transaction.parameters.txnNumber'}}"));
        try {
            return admin.aggregate(pipeline, BsonDocument.class)
                    .map(found -> new Open(
                            found.getDocument("lsid"), found.getNumber("n").longValue()))
                    .into(new ArrayList<>());
        } catch (MongoCommandException refused) {
            return null;
        }
    }

    private void warn(String cause, String missing) {
        if (warned.compareAndSet(false, true)) {
            LOG.warn(
                    "predecessor-not-ended resource={} cause=\"{}\" consequence=\"{}\" remedy=\"{}\"",
                    LogText.word(resource),
                    LogText.escaped(cause),
                    "writes wait until MongoDB ends its transaction, after transactionLifetimeLimitSeconds",
                    "use a client that may run killSessions, without the strict Stable API; give all candidates the"
                            + " same user, or grant this one " + missing + " on the cluster");
        }
    }
}
