package io.mandate.store.mongodb;

import com.mongodb.MongoException;
import com.mongodb.MongoNamespace;
import com.mongodb.MongoWriteException;
import com.mongodb.ReadConcern;
import com.mongodb.ReadPreference;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import io.mandate.election.Term;
import io.mandate.election.guard.Guard;
import io.mandate.election.guard.GuardException;
import io.mandate.election.guard.GuardedWork;
import io.mandate.election.guard.NestedWrites;
import io.mandate.election.guard.OutcomeUnknownException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonDocumentReader;
import org.bson.BsonMaximumSizeExceededException;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.Document;
import org.bson.codecs.DecoderContext;
import org.bson.conversions.Bson;
import org.jspecify.annotations.Nullable;

/**
 * Guards one document without a transaction. Its fence and its latest operations are in its field {@code _mandate}, and
 * a write replaces the document if it is still as it was read. Nothing is locked, so a paused leader blocks nobody.
 *
 * <pre>{@code
 * MongoDocumentGuard guard = MongoDocumentGuard.on(prices, "shoes");
 * guard.update(term, document -> document.put("cents", 4_900));
 * }</pre>
 *
 * <p>The work changes a copy of the document without that field, which has only its {@code _id} if the document is
 * missing. It runs again if another writer was faster, also one that bypasses the guard. Deleting the document deletes
 * its fence. Exceptions are as {@link Guard} says. Immutable.
 */
public final class MongoDocumentGuard implements Guard<Document> {
    private static final int RETENTION_DEFAULT = 100;

    /** With results of the largest size 5 MB, and a write has the document twice within 16 MB. */
    private static final int RETENTION_MAX = 1_000;

    private final MongoCollection<BsonDocument> documents;
    private final BsonValue id;
    private final GuardOptions options;
    private final int retention;
    private final NestedWrites nested;

    private MongoDocumentGuard(MongoCollection<?> collection, BsonValue id, Duration timeout, int retention) {
        MongoNamespace namespace = collection.getNamespace();
        String resource = "document " + new BsonDocument("_id", id).toJson() + " of " + namespace;
        this.options = new GuardOptions(namespace.getDatabaseName(), resource, timeout);
        this.documents = collection
                .withDocumentClass(BsonDocument.class)
                .withReadPreference(ReadPreference.primary())
                // What is read counts only if the write, which expects it, reaches a majority.
                .withReadConcern(ReadConcern.LOCAL)
                .withWriteConcern(Majority.JOURNALED)
                .withTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
        this.id = id;
        this.retention = retention;
        this.nested = new NestedWrites(List.of(namespace, id), resource);
    }

    /**
     * A guard that remembers 100 operations, with a timeout of 10 s.
     *
     * @param collection its codecs are used, but not its read preference and concerns
     * @param id the {@code _id} of the document, which may be missing
     */
    public static MongoDocumentGuard on(MongoCollection<Document> collection, Object id) {
        BsonDocument encoded = new Document("_id", id).toBsonDocument(Document.class, collection.getCodecRegistry());
        return new MongoDocumentGuard(
                collection,
                Objects.requireNonNull(encoded.get("_id")),
                GuardOptions.TIMEOUT_DEFAULT,
                RETENTION_DEFAULT);
    }

    /** With another limit for each request, and for the tries of one write: 100 ms to an hour. */
    public MongoDocumentGuard withTimeout(Duration limit) {
        return new MongoDocumentGuard(documents, id, limit, retention);
    }

    /**
     * With another number of operations that the document remembers: 1 to 1,000. An earlier one may be done again. The
     * operations of a guard with another number are counted apart.
     */
    public MongoDocumentGuard withRetention(int operations) {
        if (operations < 1 || operations > RETENTION_MAX) {
            throw new IllegalArgumentException("a retention of " + operations + " operations is not between 1 and "
                    + RETENTION_MAX + ": say how many later operations may come before a retry, or use MongoGuard");
        }
        return new MongoDocumentGuard(documents, id, options.timeout(), operations);
    }

    /**
     * The document without the guard's field, by a linearizable read; empty if it is missing.
     *
     * @throws GuardException if it cannot be read
     */
    public Optional<Document> read() {
        try {
            return Optional.ofNullable(documents
                            .withReadConcern(ReadConcern.LINEARIZABLE)
                            .find(byId())
                            .first())
                    .map(this::content);
        } catch (MongoException failure) {
            throw new GuardException(options.resource() + " could not be read: " + options.reason(failure), failure);
        }
    }

    /**
     * Changes the document.
     *
     * @throws OutcomeUnknownException if the write failed without the server's refusal
     * @throws IllegalArgumentException if the work changes {@code _id} or sets {@code _mandate}
     */
    @Override
    public <T extends @Nullable Object> T update(Term term, GuardedWork<Document, T> work) {
        return write(term, (draft, stamp) -> work.run(draft));
    }

    /**
     * As {@link #update}, once.
     *
     * @see #withRetention
     */
    @Override
    public String once(Term term, String operationId, GuardedWork<Document, String> operation) {
        Guard.requireName("operation id", operationId);
        return write(term, (draft, stamp) -> {
            String before = stamp.result(operationId);
            if (before != null) {
                return before;
            }
            String result = Guard.requireResult(operationId, operation.run(draft));
            stamp.record(operationId, result, retention);
            return result;
        });
    }

    private interface Change<T extends @Nullable Object> {
        T make(Document draft, DocumentStamp stamp) throws Exception;
    }

    private <T extends @Nullable Object> T write(Term term, Change<T> change) {
        nested.refuse(term);
        long deadlineNanos = System.nanoTime() + options.timeout().toNanos();
        for (int conflicts = 0; ; conflicts++) {
            term.requireValid(Duration.ZERO);
            BsonDocument seen = find(term);
            DocumentStamp stamp = DocumentStamp.admit(options.resource(), seen, term);
            Document draft = content(seen == null ? new BsonDocument("_id", id) : seen);
            T result;
            try {
                result = nested.run(term, () -> change.make(draft, stamp));
            } catch (Exception failure) {
                throw GuardException.unchecked(options.resource(), term, failure);
            }
            BsonDocument next = encoded(draft).append(DocumentStamp.FIELD, stamp.encoded());
            term.requireValid(Duration.ZERO);
            if (replace(term, seen, next)) {
                return result;
            }
            // After one long pause, the next try still tells whether the term is over.
            if (conflicts > 0 && System.nanoTime() - deadlineNanos >= 0) {
                throw GuardException.nothingWritten(
                        options.resource(),
                        "other writers were faster for " + options.timeout().toMillis()
                                + " ms; make the work shorter, or raise the timeout",
                        null);
            }
            options.pause(term, conflicts);
        }
    }

    private Bson byId() {
        return new BsonDocument("_id", new BsonDocument("$eq", id));
    }

    private @Nullable BsonDocument find(Term term) {
        try {
            return documents.find(byId()).first();
        } catch (MongoException failure) {
            throw options.notWritten(term, failure);
        }
    }

    private Document content(BsonDocument stored) {
        Document content = documents
                .getCodecRegistry()
                .get(Document.class)
                .decode(new BsonDocumentReader(stored), DecoderContext.builder().build());
        content.remove(DocumentStamp.FIELD);
        return content;
    }

    private BsonDocument encoded(Document draft) {
        BsonDocument next = new BsonDocument("_id", id);
        next.putAll(draft.toBsonDocument(Document.class, documents.getCodecRegistry()));
        if (next.containsKey(DocumentStamp.FIELD) || !isOwn(Objects.requireNonNull(next.get("_id")))) {
            throw new IllegalArgumentException("the work changed _id or " + DocumentStamp.FIELD + " of "
                    + options.resource() + ": change only other fields; nothing was written");
        }
        return next;
    }

    /** MongoDB finds a number by its value, whatever its type is. */
    private boolean isOwn(BsonValue other) {
        return other.equals(id)
                || (other.isNumber()
                        && id.isNumber()
                        && other.asNumber().longValue() == id.asNumber().longValue());
    }

    /** False if the document is no longer the one that was seen. */
    private boolean replace(Term term, @Nullable BsonDocument seen, BsonDocument next) {
        try {
            if (seen == null) {
                documents.insertOne(next);
                return true;
            }
            Bson unchanged = Filters.expr(new BsonDocument(
                    "$eq", new BsonArray(List.of(new BsonString("$$ROOT"), new BsonDocument("$literal", seen)))));
            return documents.replaceOne(Filters.and(byId(), unchanged), next).getMatchedCount() == 1;
        } catch (MongoWriteException refused) {
            if (seen == null && Failures.has(refused, Failures.DUPLICATE_KEY) && find(term) != null) {
                return false;
            }
            throw Failures.isRefusedDocument(refused) ? options.notWritten(term, refused) : options.unknown(refused);
        } catch (BsonMaximumSizeExceededException unsent) {
            throw GuardException.nothingWritten(
                    options.resource(), "it is too large; keep it below 8 MB, or use MongoGuard", unsent);
        } catch (MongoException failure) {
            throw options.unknown(failure);
        }
    }
}
