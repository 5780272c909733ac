package io.mandate.store.mongodb;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.MongoNamespace;
import com.mongodb.client.MongoCollection;
import io.mandate.election.spi.retry.LogText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.bson.Document;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Inspects the collection of a {@link MongoDocumentGuard} for features that matter when the guarded document is missing
 * or may be deleted: unique indexes, a collation, TTL indexes and a size cap. A feature that the user may not inspect
 * counts as absent, because a guard requires only the find, insert and update privileges. Thread-safe.
 */
final class CollectionTraits {
    private static final Logger LOG = LoggerFactory.getLogger(CollectionTraits.class);

    /**
     * The collections that this process has examined. The set is static, because applications create a guard for each
     * document.
     */
    private static final Set<MongoNamespace> EXAMINED = ConcurrentHashMap.newKeySet();

    private static final int EXAMINED_MAX = 1_000;

    private final MongoCollection<BsonDocument> documents;

    CollectionTraits(MongoCollection<BsonDocument> documents) {
        this.documents = documents;
    }

    /**
     * Returns the name of a unique index that admits only one document without the indexed fields, if there is such an
     * index.
     */
    Optional<String> uniqueIndexOfEmptyDocuments() {
        return indexes().stream()
                .filter(index -> Boolean.TRUE.equals(index.get("unique")) && !Boolean.TRUE.equals(index.get("sparse")))
                .filter(index -> !index.get("key", new Document()).containsKey("_id"))
                .filter(index -> !(index.get("partialFilterExpression") instanceof Document filter)
                        || hasNull(filter.toBsonDocument(Document.class, documents.getCodecRegistry())))
                .map(index -> index.getString("name"))
                .findFirst();
    }

    /** Whether a partial index's filter contains null. Only a comparison with null lets it match a missing field. */
    private static boolean hasNull(BsonValue filter) {
        if (filter.isDocument()) {
            return filter.asDocument().values().stream().anyMatch(CollectionTraits::hasNull);
        }
        return filter.isArray() ? filter.asArray().stream().anyMatch(CollectionTraits::hasNull) : filter.isNull();
    }

    /** Whether the {@code _id} index has a collation, under which different strings can count as the same id. */
    boolean collatesIds() {
        return indexes().stream().anyMatch(index -> "_id_".equals(index.get("name")) && index.containsKey("collation"));
    }

    /** Warns once of a collection in which MongoDB itself deletes documents, and with them their fences. */
    void warnIfDocumentsExpire() {
        MongoNamespace namespace = documents.getNamespace();
        if (EXAMINED.size() >= EXAMINED_MAX || EXAMINED.contains(namespace)) {
            return;
        }
        boolean expires;
        try {
            expires = indexes().stream().anyMatch(index -> index.containsKey("expireAfterSeconds")) || isCapped();
        } catch (MongoException unanswered) {
            // Skip the check, because a warning is not worth failing a write. The next term checks again.
            return;
        }
        if (EXAMINED.add(namespace) && expires) {
            LOG.warn(
                    "fence-may-expire collection={} cause=\"{}\" remedy=\"{}\"",
                    LogText.word(namespace.getFullName()),
                    "a TTL index or a cap deletes documents with their fences, so a stale leader can create them anew",
                    "use MongoDocumentGuard.on(client, collection, id), on a collection that is not capped");
        }
    }

    private boolean isCapped() {
        List<BsonDocument> pipeline = List.of(
                BsonDocument.parse("{$collStats: {storageStats: {}}}"),
                BsonDocument.parse("{$match: {'storageStats.capped': true}}"));
        try {
            return documents.aggregate(pipeline).first() != null;
        } catch (MongoCommandException hiddenOrMissing) {
            return false;
        }
    }

    private List<Document> indexes() {
        try {
            return documents.listIndexes().into(new ArrayList<>());
        } catch (MongoCommandException failure) {
            if (Failures.isRefusedLogin(failure)) {
                return List.of();
            }
            throw failure;
        }
    }
}
