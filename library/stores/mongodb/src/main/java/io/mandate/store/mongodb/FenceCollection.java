package io.mandate.store.mongodb;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.UpdateOptions;
import com.mongodb.client.model.Updates;
import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.guard.GuardException;
import org.bson.BsonDocument;
import org.bson.conversions.Bson;
import org.jspecify.annotations.Nullable;

/** The documents {@code {_id: resource, election, token, version}}. Not final, so that tests can plant faults. */
class FenceCollection {
    static final String NAME = "mandate_fence";

    private final MongoCollection<BsonDocument> fences;
    private final String resource;

    FenceCollection(MongoDatabase database, String resource) {
        this.fences = database.getCollection(NAME, BsonDocument.class);
        this.resource = resource;
    }

    /** The fence that a document of a guard has; {@link Fence#NONE} for null. */
    static Fence parse(String resource, @Nullable BsonDocument fence) {
        if (fence == null) {
            return Fence.NONE;
        }
        if (!fence.isString("election") || !fence.isNumber("token") || !fence.isNumber("version")) {
            throw GuardException.nothingWritten(
                    resource, "its fence lacks an election, a token or a version; restore them", null);
        }
        return new Fence(
                fence.getString("election").getValue(), fence.getNumber("token").longValue());
    }

    /** Refuses the term, or holds the fence until the session's transaction ends. */
    void advance(ClientSession session, Term term) {
        Bson admitting = Filters.and(
                Filters.eq(resource), Filters.eq("election", term.election()), Filters.lte("token", term.token()));
        if (fences.updateOne(session, admitting, change(term)).getMatchedCount() == 0) {
            admit(session, term);
            // It is the first write. If another one has come since the snapshot, this is a write conflict.
            fences.updateOne(
                    session,
                    Filters.eq(resource),
                    Updates.combine(change(term), Updates.set("election", term.election())),
                    new UpdateOptions().upsert(true));
        }
    }

    /** Only reads, and so holds nothing. */
    final void admit(ClientSession session, Term term) {
        parse(resource, fences.find(session, Filters.eq(resource)).first()).admit(resource, term);
    }

    /**
     * The version must grow. MongoDB detects conflicts only between writes, and an update that changes nothing is none:
     * a transaction that sets the token which it has set before commits after its successor has written.
     */
    Bson change(Term term) {
        return Updates.combine(Updates.set("token", term.token()), Updates.inc("version", 1L));
    }
}
