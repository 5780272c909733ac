package io.mandate.store.mongodb;

import com.mongodb.MongoException;
import com.mongodb.MongoNamespace;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import io.mandate.election.Term;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import org.bson.BsonDocument;
import org.bson.BsonMaximumSizeExceededException;
import org.bson.BsonValue;
import org.bson.ByteBuf;
import org.bson.RawBsonDocument;
import org.bson.codecs.BsonDocumentCodec;
import org.jspecify.annotations.Nullable;

/**
 * A second fence for a {@link MongoDocumentGuard}, stored in the collection {@code mandate_fence}. The main fence is
 * inside the guarded document and is deleted with it, which would let a stale leader create the document again. So each
 * term also advances this fence before its first write. A missing document is created in a transaction that holds this
 * fence, so two guards cannot create it on different shards. Thread-safe.
 */
final class OuterFence {
    private final MongoGuard transactions;
    private final MongoCollection<BsonDocument> inTransactions;
    private final MongoDatabase database;
    private final StoredDocument stored;

    OuterFence(MongoClient client, MongoNamespace namespace, BsonValue id, Duration timeout, StoredDocument stored) {
        GuardOptions options = new GuardOptions(namespace.getDatabaseName(), resource(namespace, id), timeout);
        this.transactions = new MongoGuard(
                client,
                options,
                GuardCollections.of(client, options, OperationCollection.RETENTION_DEFAULT, FenceCollection::new));
        this.inTransactions = Majority.database(client, namespace.getDatabaseName())
                .getCollection(namespace.getCollectionName(), BsonDocument.class);
        this.database = Majority.database(client, namespace.getDatabaseName(), timeout);
        this.stored = stored;
    }

    /**
     * Returns the resource name under which a document's fence is stored. Ids that MongoDB considers equal get the same
     * name, and the name does not depend on the driver's version.
     */
    static String resource(MongoNamespace namespace, BsonValue id) {
        return "document " + text(id) + " of collection " + namespace.getCollectionName();
    }

    private static String text(BsonValue value) {
        return switch (value.getBsonType()) {
            case STRING -> '"' + value.asString().getValue().replace("\"", "\"\"") + '"';
            case OBJECT_ID -> "ObjectId(" + value.asObjectId().getValue().toHexString() + ")";
            case INT32, INT64 -> Long.toString(value.asNumber().longValue());
            case DOUBLE, DECIMAL128 -> fraction(value);
            case ARRAY -> value.asArray().stream().map(OuterFence::text).collect(Collectors.joining(",", "[", "]"));
            case DOCUMENT ->
                value.asDocument().entrySet().stream()
                        .map(field -> field.getKey() + ":" + text(field.getValue()))
                        .collect(Collectors.joining(",", "{", "}"));
            default -> {
                ByteBuf bson =
                        new RawBsonDocument(new BsonDocument("", value), new BsonDocumentCodec()).getByteBuffer();
                yield "BSON(" + HexFormat.of().formatHex(bson.array(), 0, bson.limit()) + ")";
            }
        };
    }

    private static String fraction(BsonValue number) {
        double near = number.asNumber().doubleValue();
        if (!Double.isFinite(near)) {
            return Double.toString(near);
        }
        BigDecimal exact = number.isDouble()
                ? new BigDecimal(near)
                : new BigDecimal(number.asDecimal128().getValue().toString());
        return exact.stripTrailingZeros().toPlainString();
    }

    /**
     * Whether an id contains a string. Under a collation, another spelling could then name the same document, but would
     * have a different fence.
     */
    static boolean hasText(BsonValue id) {
        return text(id).contains("\"");
    }

    void pass(Term term) {
        transactions.fence(term);
    }

    /**
     * Advances the fence if the document is missing. Returns false if the document exists.
     *
     * @param first the document to insert in the same transaction, or null to leave it missing
     */
    boolean passWhileMissing(Term term, @Nullable BsonDocument first) {
        try {
            if (first != null) {
                // A transaction that spans shards cannot create a collection.
                GuardCollections.createMissing(
                        database, List.of(inTransactions.getNamespace().getCollectionName()));
            }
            return transactions.update(term, session -> {
                if (inTransactions.find(session, stored.byId()).first() != null) {
                    return false;
                }
                if (first != null) {
                    inTransactions.insertOne(session, first);
                }
                return true;
            });
        } catch (BsonMaximumSizeExceededException unsent) {
            throw stored.tooLarge(unsent);
        } catch (MongoException failure) {
            if (Failures.has(failure, Failures.DUPLICATE_KEY) && stored.find(term) != null) {
                return false;
            }
            throw stored.refused(term, failure);
        }
    }
}
