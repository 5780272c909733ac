package io.mandate.store.mongodb;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.IndexOptions;
import com.mongodb.client.model.Indexes;
import com.mongodb.client.model.UpdateOptions;
import io.mandate.election.Term;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.bson.BsonDocument;
import org.bson.Document;
import org.bson.conversions.Bson;
import org.jspecify.annotations.Nullable;

/**
 * Records a guard's completed operations in the collection {@code mandate_operation}, so that {@code once} can skip a
 * repetition and return the stored result. A document is {@code {_id: {resource, operation}, token, result, expires}},
 * and a TTL index deletes it. All access is in transactions that hold the fence, so each sees all earlier operations.
 */
final class OperationCollection {
    static final String NAME = "mandate_operation";

    /** The default retention, which is long enough for a retry after an outage that lasts a whole weekend. */
    static final Duration RETENTION_DEFAULT = Duration.ofDays(7);

    private static final Duration RETENTION_MIN = Duration.ofSeconds(1);
    private static final Duration RETENTION_MAX = Duration.ofDays(3_653);

    private final MongoCollection<BsonDocument> operations;
    private final String resource;
    private final Duration retention;

    OperationCollection(MongoDatabase database, String resource, Duration retention) {
        if (retention.compareTo(RETENTION_MIN) < 0 || retention.compareTo(RETENTION_MAX) > 0) {
            throw new IllegalArgumentException("a retention of " + retention + " is not between a second and "
                    + RETENTION_MAX.toDays() + " days: say how long after the first try a retry may come");
        }
        this.operations = database.getCollection(NAME, BsonDocument.class);
        this.resource = resource;
        this.retention = retention;
    }

    static void createIndex(MongoDatabase database) {
        MongoCollection<Document> operations = database.getCollection(NAME);
        List<BsonDocument> present = operations.listIndexes(BsonDocument.class).into(new ArrayList<>());
        if (present.stream().noneMatch(index -> index.getDocument("key").containsKey("expires"))) {
            operations.createIndex(Indexes.ascending("expires"), new IndexOptions().expireAfter(0L, TimeUnit.SECONDS));
        }
    }

    /** Returns an operation's stored result, or null if the operation was not done or its record has been deleted. */
    @Nullable
    String result(ClientSession session, String operationId) {
        BsonDocument done = operations.find(session, byId(operationId)).first();
        return done == null ? null : done.getString("result").getValue();
    }

    /**
     * Records an operation, and returns its result. The expiry uses the server's clock, because the clocks of two
     * leaders may differ.
     */
    String record(ClientSession session, Term term, String operationId, String result) {
        Document fields = new Document("token", term.token())
                .append("result", new Document("$literal", result))
                .append("expires", new Document("$add", List.of("$$NOW", retention.toMillis())));
        operations.updateOne(
                session, byId(operationId), List.of(new Document("$set", fields)), new UpdateOptions().upsert(true));
        return result;
    }

    private Bson byId(String operationId) {
        return Filters.eq(new Document("resource", resource).append("operation", operationId));
    }
}
