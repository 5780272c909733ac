package io.mandate.store.mongodb;

import com.mongodb.MongoException;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import io.mandate.election.guard.GuardException;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.bson.conversions.Bson;
import org.jspecify.annotations.Nullable;

/**
 * Checks and advances a resource's fence in the collection {@code mandate_fence}. Each guarded transaction updates the
 * fence document, which refuses stale terms and makes concurrent writers conflict. The class is not final, so that
 * tests can inject faults.
 *
 * <p>A document is {@code {_id: resource, election, token, version, writer, writerVersion}}. Guards of release 0.0.3
 * and earlier incremented {@code version} without updating {@code writer}, so that field is valid only while
 * {@code writerVersion} equals {@code version}.
 */
class FenceCollection {
    static final String NAME = "mandate_fence";

    private static final Bson VERSIONS_AGREE = BsonDocument.parse("{$expr: {$eq: ['$version', '$writerVersion']}}");

    private final MongoCollection<BsonDocument> fences;
    private final String resource;

    FenceCollection(MongoDatabase database, String resource) {
        this.fences = database.getCollection(NAME, BsonDocument.class);
        this.resource = resource;
    }

    /** Parses a stored fence. Returns {@link Fence#NONE} for null, which means that no fence is stored. */
    static Fence parse(String resource, @Nullable BsonDocument fence) {
        if (fence == null) {
            return Fence.NONE;
        }
        if (!fence.isString("election") || !fence.isNumber("token") || !fence.isNumber("version")) {
            throw GuardException.nothingWritten(
                    resource, "its fence lacks an election, a token or a version; restore them", null);
        }
        long version = fence.getNumber("version").longValue();
        boolean named = fence.isNumber("writer")
                && fence.getNumber("writerVersion", new BsonInt64(version)).longValue() == version;
        return new Fence(
                fence.getString("election").getValue(),
                fence.getNumber("token").longValue(),
                named ? fence.getNumber("writer").longValue() : Fence.WRITER_UNKNOWN);
    }

    /**
     * Updates the fence for the term, which locks the fence until the session's transaction ends. Throws if the fence
     * refuses the term.
     */
    void advance(ClientSession session, Term term) {
        Fence own = Fence.of(term);
        Bson ofTerm = Filters.and(
                Filters.eq(resource),
                Filters.eq("election", own.election()),
                Filters.eq("token", own.token()),
                Filters.eq("writer", own.writer()),
                VERSIONS_AGREE);
        if (fences.updateOne(session, ofTerm, change(term)).getMatchedCount() == 0) {
            take(session, own, admit(session, term) + 1);
        }
    }

    /** Writes the fence for a term's first write. A concurrent change since the snapshot causes a write conflict. */
    private void take(ClientSession session, Fence own, long version) {
        Bson fields = Updates.combine(
                Updates.set("election", own.election()),
                Updates.set("token", own.token()),
                Updates.set("version", version),
                Updates.set("writer", own.writer()),
                Updates.set("writerVersion", version));
        try {
            fences.updateMany(session, Filters.eq(resource), fields, UniqueIds.upsert());
        } catch (MongoException failure) {
            if (Failures.has(failure, UniqueIds.SHARD_KEY_NOT_FOUND)) {
                throw GuardException.nothingWritten(
                        resource, UniqueIds.refusal(fences.getNamespace().getFullName()), failure);
            }
            throw failure;
        }
    }

    /** Checks the term against the fence without locking it. Returns the fence's version, or 0 if there is none. */
    final long admit(ClientSession session, Term term) {
        BsonDocument present = fences.find(session, Filters.eq(resource)).first();
        parse(resource, present).admit(resource, term);
        return present == null ? 0 : present.getNumber("version").longValue();
    }

    /** Reads the fence outside of any transaction. */
    final Fence committed() {
        return parse(resource, fences.find(Filters.eq(resource)).first());
    }

    /**
     * Returns the update of the fence, which must increment the version. MongoDB detects conflicts only between writes,
     * and an update that changes nothing is not a write. A transaction that only set the same token again could
     * therefore commit after its successor has written.
     */
    Bson change(Term term) {
        return Updates.combine(
                Updates.set("token", term.token()), Updates.inc("version", 1L), Updates.inc("writerVersion", 1L));
    }
}
