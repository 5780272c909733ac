package io.mandate.store.mongodb;

import com.mongodb.WriteConcern;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.ReplaceOptions;
import com.mongodb.client.model.UpdateOptions;
import com.mongodb.client.model.Updates;
import com.mongodb.session.ServerSession;
import io.mandate.election.Term;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.bson.conversions.Bson;

/**
 * Records in the collection {@code mandate_writer} which sessions are writing to a resource, so that
 * {@link Predecessors} can kill those of a stale leader. MongoDB does not reveal which transaction has locked a
 * document, so each writer registers its session before it updates the fence. Safety does not depend on this
 * collection, so its writes do not wait for a majority.
 *
 * <pre>
 * {_id: session, resource, election, token}                  a transaction of the guard, whose commit removes it
 * {_id: {resource, election, token, session}, transaction}   the session's latest guarded transaction of a caller
 * </pre>
 *
 * <p>The second kind is for transactions that the application has started. Such a document is written outside the
 * transaction, whose snapshot may not contain it, so a later term deletes it.
 */
final class WriterCollection {
    static final String NAME = "mandate_writer";

    /**
     * A session that may hold the fence.
     *
     * @param transaction the number of the guarded transaction in an application's session, or empty if the guard has
     *     opened the session itself
     */
    record Writer(BsonDocument session, String election, long token, OptionalLong transaction) {}

    private final MongoCollection<BsonDocument> writers;
    private final String resource;

    /**
     * The application transaction that was registered last. It is cached, so that a transaction with many operations is
     * registered only once.
     */
    private volatile BsonDocument lastCaller = new BsonDocument();

    WriterCollection(MongoDatabase database, String resource) {
        this.writers = database.getCollection(NAME, BsonDocument.class).withWriteConcern(WriteConcern.W1);
        this.resource = resource;
    }

    /** Registers a session. Call it before the transaction starts, so that its snapshot contains the document. */
    void announce(ClientSession session, Term term) {
        writers.updateOne(
                session,
                own(session),
                Updates.combine(
                        Updates.set("resource", resource),
                        Updates.set("election", term.election()),
                        Updates.set("token", term.token())),
                new UpdateOptions().upsert(true));
    }

    /** Deletes, inside the transaction, this session's entry and those that earlier terms' guard sessions left. */
    void withdrawOnCommit(ClientSession session, Term term) {
        writers.deleteMany(session, Filters.or(own(session), earlier("", term.token())));
    }

    /** Unregisters a session after a write that did not commit. */
    void withdraw(ClientSession session) {
        writers.deleteOne(own(session));
    }

    /** Registers the open transaction of an application's session. The entry is written outside that transaction. */
    void announceCaller(ClientSession session, Term term) {
        ServerSession named = session.getServerSession();
        BsonDocument id = new BsonDocument("resource", new BsonString(resource))
                .append("election", new BsonString(term.election()))
                .append("token", new BsonInt64(term.token()))
                .append("session", named.getIdentifier());
        BsonDocument caller =
                new BsonDocument("_id", id).append("transaction", new BsonInt64(named.getTransactionNumber()));
        if (!caller.equals(lastCaller)) {
            writers.replaceOne(Filters.eq(id), caller, new ReplaceOptions().upsert(true));
            lastCaller = caller;
        }
    }

    /** Returns the writers of both kinds whose tokens are smaller. */
    List<Writer> below(long token) {
        return writers.find(Filters.or(earlier("", token), earlier("_id.", token)))
                .map(WriterCollection::parse)
                .into(new ArrayList<>());
    }

    private static Writer parse(BsonDocument found) {
        BsonDocument id = found.getDocument("_id");
        boolean ofCaller = found.isNumber("transaction");
        BsonDocument term = ofCaller ? id : found;
        return new Writer(
                ofCaller ? id.getDocument("session") : id,
                term.getString("election").getValue(),
                term.getNumber("token").longValue(),
                ofCaller ? OptionalLong.of(found.getNumber("transaction").longValue()) : OptionalLong.empty());
    }

    /** Deletes the entries of application transactions whose tokens are below the fence's token. */
    void forgetCallersBelow(long token) {
        writers.deleteMany(earlier("_id.", token));
    }

    private static Bson own(ClientSession session) {
        return Filters.eq(session.getServerSession().getIdentifier());
    }

    private Bson earlier(String path, long token) {
        return Filters.and(Filters.eq(path + "resource", resource), Filters.lt(path + "token", token));
    }
}
