package io.mandate.store.mongodb;

import com.mongodb.WriteConcern;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.UpdateOptions;
import com.mongodb.client.model.Updates;
import io.mandate.election.Term;
import java.util.ArrayList;
import java.util.List;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.bson.conversions.Bson;

/**
 * The sessions that write to resources now: {@code {_id: session, resource, election, token}}. MongoDB does not tell
 * which transaction holds a document, and ends one only after a minute. So each writer names its session here before
 * its transaction, and a successor that finds the fence held kills the sessions of smaller tokens. Only speed depends
 * on this collection, so its writes wait for no majority.
 */
final class WriterCollection {
    static final String NAME = "mandate_writer";

    /** Of one try; a leader has one session for each guard of the resource. */
    private static final int KILLS_MAX = 1_000;

    private final MongoCollection<BsonDocument> writers;
    private final MongoDatabase admin;
    private final String resource;

    WriterCollection(MongoDatabase database, MongoDatabase admin, String resource) {
        this.writers = database.getCollection(NAME, BsonDocument.class).withWriteConcern(WriteConcern.W1);
        this.admin = admin;
        this.resource = resource;
    }

    /** Before the transaction, and in its session, so that its snapshot has the document. */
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

    /** Within the transaction, so that its commit removes the session, and those that crashed leaders have left. */
    void withdrawOnCommit(ClientSession session, Term term) {
        writers.deleteMany(session, Filters.or(own(session), earlier(term)));
    }

    /** After a write that did not commit. */
    void withdraw(ClientSession session) {
        writers.deleteOne(own(session));
    }

    /** The server kills only sessions of this client's user. The transaction of a killed one can never commit. */
    void abortEarlier(Term term) {
        List<BsonValue> sessions = writers.find(earlier(term))
                .limit(KILLS_MAX)
                .map(writer -> writer.get("_id"))
                .into(new ArrayList<>());
        // An empty list would stand for all sessions of the user.
        if (!sessions.isEmpty()) {
            admin.runCommand(new BsonDocument("killSessions", new BsonArray(sessions)));
        }
    }

    private static Bson own(ClientSession session) {
        return Filters.eq(session.getServerSession().getIdentifier());
    }

    private Bson earlier(Term term) {
        return Filters.and(
                Filters.eq("resource", resource),
                Filters.eq("election", term.election()),
                Filters.lt("token", term.token()));
    }
}
