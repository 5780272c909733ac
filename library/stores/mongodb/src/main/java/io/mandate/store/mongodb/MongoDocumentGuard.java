package io.mandate.store.mongodb;

import com.mongodb.MongoException;
import com.mongodb.MongoNamespace;
import com.mongodb.ReadConcern;
import com.mongodb.ReadPreference;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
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
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.bson.Document;
import org.jspecify.annotations.Nullable;

/**
 * A guard for a single MongoDB document. The fence and the most recent operations are stored in the document's field
 * {@code _mandate}. A write replaces the document only if the document has not changed since it was read, so nothing is
 * locked while the work runs.
 *
 * <pre>{@code
 * MongoDocumentGuard guard = MongoDocumentGuard.on(client, prices, "shoes");
 * guard.update(term, document -> document.put("cents", 4_900));
 * }</pre>
 *
 * <p>The work modifies a copy of the document without the field {@code _mandate}. If the document does not exist, the
 * copy has only an {@code _id}. Fields that the work does not change keep their stored BSON form. The work is retried
 * after a conflict with another writer, including a writer that bypasses the guard.
 *
 * <p>{@link Guard} describes the exceptions. This class is thread-safe.
 *
 * @apiNote For applications.
 */
public final class MongoDocumentGuard implements Guard<Document> {
    private static final int RETENTION_DEFAULT = 100;

    /**
     * The maximum number of remembered operations. Their results take up to 5 MB, and a write request must hold the
     * document twice within MongoDB's limit of 16 MB.
     */
    private static final int RETENTION_MAX = 1_000;

    private final @Nullable MongoClient client;
    private final MongoCollection<BsonDocument> documents;
    private final BsonValue id;
    private final GuardOptions options;
    private final int retention;
    private final NestedWrites nested;
    private final StoredDocument stored;
    private final CollectionTraits traits;
    private final @Nullable OuterFence outer;

    private MongoDocumentGuard(
            @Nullable MongoClient client,
            MongoCollection<?> collection,
            BsonValue id,
            Duration timeout,
            int retention) {
        MongoNamespace namespace = collection.getNamespace();
        String resource = "document " + new BsonDocument("_id", id).toJson() + " of " + namespace;
        this.client = client;
        this.options = new GuardOptions(namespace.getDatabaseName(), resource, timeout);
        this.documents = collection
                .withDocumentClass(BsonDocument.class)
                .withReadPreference(ReadPreference.primary())
                .withReadConcern(ReadConcern.LOCAL)
                .withWriteConcern(Majority.JOURNALED)
                .withTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
        this.id = id;
        this.retention = retention;
        this.nested = new NestedWrites(List.of(namespace, id), resource);
        this.stored = new StoredDocument(documents, id, options);
        this.traits = new CollectionTraits(documents);
        this.outer = client == null ? null : new OuterFence(client, namespace, id, timeout, stored);
    }

    /**
     * Returns a guard for a document, which remembers 100 operations and has a timeout of 10 s.
     *
     * <p>The guard keeps a second fence in the collections of {@link MongoGuard}, which it updates with a transaction
     * in each term. That fence protects the document while it is missing or deleted, and lets the guard create the
     * document in a collection with any shard key.
     *
     * @param client the client that sends all requests; the guard never closes it
     * @param collection the document's collection. The guard uses its name and codecs, but not its read preference,
     *     read concern or write concern
     * @param id the {@code _id} of the document, which does not have to exist
     */
    public static MongoDocumentGuard on(MongoClient client, MongoCollection<Document> collection, Object id) {
        MongoNamespace namespace = collection.getNamespace();
        MongoCollection<Document> ofClient = client.getDatabase(namespace.getDatabaseName())
                .getCollection(namespace.getCollectionName())
                .withCodecRegistry(collection.getCodecRegistry());
        return new MongoDocumentGuard(
                client, ofClient, encode(id, collection), GuardOptions.TIMEOUT_DEFAULT, RETENTION_DEFAULT);
    }

    /**
     * Returns a guard like {@link #on(MongoClient, MongoCollection, Object)} that uses no transactions and no other
     * collections.
     *
     * <p>The document holds the only fence, so deleting the document also deletes the fence. If the document is
     * missing, {@link #fence} inserts a document with no content besides its {@code _id}. The guard refuses that insert
     * if the collection has a unique index on other fields, and refuses to create the document at all if the collection
     * is sharded by other fields.
     */
    public static MongoDocumentGuard on(MongoCollection<Document> collection, Object id) {
        return new MongoDocumentGuard(
                null, collection, encode(id, collection), GuardOptions.TIMEOUT_DEFAULT, RETENTION_DEFAULT);
    }

    private static BsonValue encode(Object id, MongoCollection<Document> collection) {
        BsonDocument encoded = new Document("_id", id).toBsonDocument(Document.class, collection.getCodecRegistry());
        return Objects.requireNonNull(encoded.get("_id"));
    }

    /**
     * Returns a copy of this guard with another timeout, from 100 ms to one hour. The timeout applies to each request,
     * and to all retries of one write together.
     */
    public MongoDocumentGuard withTimeout(Duration limit) {
        return new MongoDocumentGuard(client, documents, id, limit, retention);
    }

    /**
     * Returns a copy of this guard that remembers another number of operations, from 1 to 1,000. An operation that has
     * been forgotten runs again if it is repeated. Operations recorded by a guard with a different number are counted
     * separately.
     */
    public MongoDocumentGuard withRetention(int operations) {
        if (operations < 1 || operations > RETENTION_MAX) {
            throw new IllegalArgumentException("a retention of " + operations + " operations is not between 1 and "
                    + RETENTION_MAX + ": say how many later operations may come before a retry, or use MongoGuard");
        }
        return new MongoDocumentGuard(client, documents, id, options.timeout(), operations);
    }

    /**
     * Reads the document with a linearizable read, and returns it without the guard's field. Returns empty if the
     * document does not exist.
     *
     * @throws GuardException if the document cannot be read
     */
    public Optional<Document> read() {
        try {
            return Optional.ofNullable(stored.find(ReadConcern.LINEARIZABLE))
                    .map(found -> DocumentDraft.decode(content(found), documents.getCodecRegistry()));
        } catch (MongoException failure) {
            throw new GuardException(options.resource() + " could not be read: " + options.reason(failure), failure);
        }
    }

    /**
     * Runs the work on a copy of the document, and stores the modified copy. The work is retried after a conflict.
     *
     * @throws OutcomeUnknownException if the write failed and the server did not explicitly reject it
     * @throws IllegalArgumentException if the work changes {@code _id} or sets {@code _mandate}
     */
    @Override
    public <T extends @Nullable Object> T update(Term term, GuardedWork<Document, T> work) {
        return write(term, (draft, stamp) -> work.run(draft.get()));
    }

    /**
     * Records the term's token, so that earlier terms can no longer write. The document's content is neither decoded
     * nor changed.
     */
    @Override
    public void fence(Term term) {
        write(term, (draft, stamp) -> true);
    }

    /**
     * Runs an operation like {@link #update}, unless the document remembers an operation with the same id.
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
            String result = Guard.requireResult(operationId, operation.run(draft.get()));
            stamp.record(operationId, result, retention);
            return result;
        });
    }

    private interface Change<T extends @Nullable Object> {
        T make(Supplier<Document> draft, DocumentStamp stamp) throws Exception;
    }

    private <T extends @Nullable Object> T write(Term term, Change<T> change) {
        nested.refuse(term);
        long deadlineNanos = System.nanoTime() + options.timeout().toNanos();
        for (int conflicts = 0; ; conflicts++) {
            term.requireValid(Duration.ZERO);
            BsonDocument seen = stored.find(term);
            DocumentStamp stamp = DocumentStamp.admit(options.resource(), seen, term);
            BsonDocument before = seen == null ? new BsonDocument("_id", id) : content(seen);
            AtomicReference<@Nullable DocumentDraft> lent = new AtomicReference<>();
            Supplier<Document> draft = () -> {
                DocumentDraft decoded = new DocumentDraft(before, documents.getCodecRegistry());
                lent.set(decoded);
                return decoded.content();
            };
            T result;
            try {
                result = nested.run(term, () -> change.make(draft, stamp));
            } catch (Exception failure) {
                throw GuardException.unchecked(options.resource(), term, failure);
            }
            DocumentDraft used = lent.get();
            BsonDocument after = used == null ? before : checked(before, used.changed());
            term.requireValid(Duration.ZERO);
            if (seen == null ? create(term, after, stamp) : replace(term, seen, after, stamp)) {
                return result;
            }
            // Always retry after the first conflict, even past the deadline. After one long pause, the retry still
            // reveals whether the term is over.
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

    private static BsonDocument content(BsonDocument seen) {
        BsonDocument content = new BsonDocument();
        content.putAll(seen);
        content.remove(DocumentStamp.FIELD);
        return content;
    }

    /**
     * Checks the work's changes, and returns the document with its stored {@code _id}, which the work may have removed.
     */
    private BsonDocument checked(BsonDocument before, BsonDocument changed) {
        BsonValue own = Objects.requireNonNull(before.get("_id"));
        BsonValue left = changed.get("_id", own);
        if (changed.containsKey(DocumentStamp.FIELD) || !(isSame(left, own) || isSame(left, id))) {
            throw new IllegalArgumentException("the work changed _id or " + DocumentStamp.FIELD + " of "
                    + options.resource() + ": change only other fields; nothing was written");
        }
        BsonDocument after = new BsonDocument("_id", own);
        changed.forEach(after::putIfAbsent);
        return after;
    }

    /** Whether two ids are the same to MongoDB, which compares numbers by value regardless of their type. */
    private static boolean isSame(BsonValue one, BsonValue other) {
        return one.equals(other)
                || (one.isNumber()
                        && other.isNumber()
                        && one.asNumber().longValue() == other.asNumber().longValue());
    }

    /** Writes the changed document. Returns false if the stored document has changed since it was read. */
    private boolean replace(Term term, BsonDocument seen, BsonDocument after, DocumentStamp stamp) {
        if (outer != null && stamp.isFirstOfTerm()) {
            outer.pass(term);
        } else if (stamp.isFirstOfTerm()) {
            traits.warnIfDocumentsExpire();
        }
        return DocumentDraft.identical(content(seen), after)
                ? stored.stamp(term, seen, stamp.encoded())
                : stored.replace(term, seen, after.append(DocumentStamp.FIELD, stamp.encoded()));
    }

    /** Writes a document that was missing. Returns false if it exists by now. */
    private boolean create(Term term, BsonDocument after, DocumentStamp stamp) {
        boolean empty = after.size() == 1;
        try {
            if (outer != null && empty && !stamp.hasOperations()) {
                requireOneSpelling();
                return outer.passWhileMissing(term, null);
            }
            if (empty) {
                requireRoomForEmptyDocument();
            }
            if (outer == null) {
                traits.warnIfDocumentsExpire();
            }
        } catch (MongoException failure) {
            throw stored.refused(term, failure);
        }
        BsonDocument first = after.append(DocumentStamp.FIELD, stamp.encoded());
        return outer == null ? stored.create(term, first) : outer.passWhileMissing(term, first);
    }

    private void requireOneSpelling() {
        if (OuterFence.hasText(id) && traits.collatesIds()) {
            throw GuardException.nothingWritten(
                    options.resource(),
                    "it is missing, and the collation of its collection lets a stale leader create it under another"
                            + " spelling of its _id; create it by update(…) instead, which shuts out earlier terms too",
                    null);
        }
    }

    private void requireRoomForEmptyDocument() {
        String otherwise = outer == null
                ? ", or fence it by MongoDocumentGuard.on(client, collection, id), which inserts nothing"
                : ", because the document must record the operation";
        traits.uniqueIndexOfEmptyDocuments().ifPresent(index -> {
            throw GuardException.nothingWritten(
                    options.resource(),
                    "it is missing, and a document without fields would take the only entry for missing fields in the"
                            + " unique index " + index + "; let the work set its fields" + otherwise,
                    null);
        });
    }
}
