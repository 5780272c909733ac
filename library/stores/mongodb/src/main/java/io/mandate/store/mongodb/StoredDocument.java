package io.mandate.store.mongodb;

import com.mongodb.MongoException;
import com.mongodb.MongoWriteException;
import com.mongodb.ReadConcern;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import com.mongodb.client.result.UpdateResult;
import io.mandate.election.Term;
import io.mandate.election.guard.GuardException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.bson.BsonDocument;
import org.bson.BsonMaximumSizeExceededException;
import org.bson.BsonTimestamp;
import org.bson.BsonType;
import org.bson.BsonValue;
import org.bson.conversions.Bson;
import org.jspecify.annotations.Nullable;

/**
 * Reads and conditionally writes the document of a {@link MongoDocumentGuard}, without a transaction. A write succeeds
 * only if the stored document is still identical to the one that was read. Immutable.
 */
final class StoredDocument {
    /**
     * Matches a document that is identical to the one that was read. It also compares the hash and the size, because
     * equality alone follows the collection's collation and ignores the types of numbers.
     */
    private static final BsonDocument IS_AS_SEEN = BsonDocument.parse("""
            {$and: [{$eq: ['$$ROOT', '$$seen']},
                    {$eq: [{$toHashedIndexKey: '$$ROOT'}, {$toHashedIndexKey: '$$seen'}]},
                    {$eq: [{$bsonSize: '$$ROOT'}, {$bsonSize: '$$seen'}]}]}""");

    private final MongoCollection<BsonDocument> documents;
    private final BsonValue id;
    private final GuardOptions options;

    StoredDocument(MongoCollection<BsonDocument> documents, BsonValue id, GuardOptions options) {
        this.documents = documents;
        this.id = id;
        this.options = options;
    }

    Bson byId() {
        return new BsonDocument("_id", new BsonDocument("$eq", id));
    }

    /** Reads the document with the given read concern. Returns null if the document is missing. */
    @Nullable
    BsonDocument find(ReadConcern concern) {
        List<BsonDocument> found =
                documents.withReadConcern(concern).find(byId()).limit(2).into(new ArrayList<>());
        if (found.size() > 1) {
            throw new GuardException(
                    options.resource() + " exists on several shards, so it is neither read nor written: delete all but"
                            + " one, and keep the " + DocumentStamp.FIELD + " with the largest token",
                    null);
        }
        return found.isEmpty() ? null : found.getFirst();
    }

    /**
     * Reads the document with the local read concern, and returns null if it is missing. The result may be stale or
     * rolled back, so rely on it only after a write that is conditional on it has reached a majority.
     */
    @Nullable
    BsonDocument find(Term term) {
        try {
            return find(ReadConcern.LOCAL);
        } catch (MongoException failure) {
            throw options.notWritten(term, failure);
        }
    }

    /** Writes only the field {@code _mandate}. Returns false if the document has changed since it was read. */
    boolean stamp(Term term, BsonDocument seen, BsonDocument stamp) {
        return send(term, () -> matched(documents.updateOne(asSeen(seen), Updates.set(DocumentStamp.FIELD, stamp))));
    }

    /** Replaces the document. Returns false if it has changed since it was read. */
    boolean replace(Term term, BsonDocument seen, BsonDocument next) {
        // Use an update pipeline for documents that a plain replacement would mishandle. In a plain replacement,
        // MongoDB interprets a field name with $ as an operator and an empty timestamp as the current time, and an
        // empty field name crashes the router of version 8.0.23.
        boolean special = next.keySet().stream().anyMatch(name -> name.isEmpty() || name.startsWith("$"))
                || next.containsValue(new BsonTimestamp(0, 0));
        return send(
                term,
                () -> matched(
                        special
                                ? documents.updateOne(asSeen(seen), replacement(next))
                                : documents.replaceOne(asSeen(seen), next)));
    }

    /**
     * Inserts the document, and returns false if it already exists. The insert is an upsert whose filter matches no
     * document, so that a router makes the check that {@link UniqueIds} describes.
     */
    boolean create(Term term, BsonDocument first) {
        Bson none = Filters.and(byId(), Filters.type(DocumentStamp.FIELD, BsonType.MAX_KEY));
        return send(term, () -> {
            try {
                return documents
                                .updateMany(none, replacement(first), UniqueIds.upsert())
                                .getUpsertedId()
                        != null;
            } catch (MongoWriteException refused) {
                if (Failures.has(refused, Failures.DUPLICATE_KEY) && find(term) != null) {
                    return false;
                }
                throw refused;
            }
        });
    }

    private static List<Bson> replacement(BsonDocument next) {
        return List.of(new BsonDocument("$replaceWith", new BsonDocument("$literal", next)));
    }

    private static boolean matched(UpdateResult result) {
        return result.getMatchedCount() > 0;
    }

    private Bson asSeen(BsonDocument seen) {
        BsonDocument variables = new BsonDocument("seen", new BsonDocument("$literal", seen));
        return Filters.and(
                byId(),
                Filters.expr(new BsonDocument("$let", new BsonDocument("vars", variables).append("in", IS_AS_SEEN))));
    }

    private boolean send(Term term, BooleanSupplier write) {
        try {
            return write.getAsBoolean();
        } catch (BsonMaximumSizeExceededException unsent) {
            throw tooLarge(unsent);
        } catch (MongoException failure) {
            throw Failures.isRefusedDocument(failure) ? refused(term, failure) : options.unknown(failure);
        }
    }

    GuardException tooLarge(BsonMaximumSizeExceededException unsent) {
        return GuardException.nothingWritten(
                options.resource(), "it is too large; keep it below 8 MB, or use MongoGuard", unsent);
    }

    /** Returns the exception for a write that has certainly failed. */
    GuardException refused(Term term, MongoException failure) {
        String why = switch (failure.getCode()) {
            case UniqueIds.SHARD_KEY_NOT_FOUND ->
                "it is missing, and " + UniqueIds.refusal("its collection")
                        + ", or use MongoDocumentGuard.on(client, collection, id), or insert the document first";
            case Failures.DOCUMENT_NOT_VALID ->
                options.reason(failure) + "; the validator must allow the field " + DocumentStamp.FIELD
                        + ", and only MongoDocumentGuard.on(client, collection, id) fences a missing document without"
                        + " inserting it";
            case Failures.ILLEGAL_OPERATION, Failures.SHARD_KEY_NOT_IN_FILTER ->
                options.reason(failure) + "; to change a shard key, use a client with retryWrites=true, or MongoGuard";
            case Failures.INVALID_OPTIONS, Failures.NOT_ON_VIEW, Failures.NOT_IN_TRANSACTION ->
                options.reason(failure) + "; guard a document of a collection that is no view, no time series and not"
                        + " capped";
            default -> null;
        };
        return why == null
                ? options.notWritten(term, failure)
                : GuardException.nothingWritten(options.resource(), why, failure);
    }
}
