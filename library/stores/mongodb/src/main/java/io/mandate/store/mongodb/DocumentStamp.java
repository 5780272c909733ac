package io.mandate.store.mongodb;

import io.mandate.election.Term;
import io.mandate.election.guard.Fence;
import java.util.ArrayList;
import java.util.List;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Builds the next value of the field {@code _mandate}, in which a {@link MongoDocumentGuard} keeps the document's fence
 * and its recent operations. Not thread-safe.
 *
 * <p>The value is {@code {election, token, writer, version, operations: [{id, result, kept}]}}. The version increases
 * with each write, so that no write is a no-op and each needs a majority's acknowledgement. A document that release
 * 0.0.3 or earlier wrote last has no {@code writer}.
 */
final class DocumentStamp {
    static final String FIELD = "_mandate";

    private final Fence fence;
    private final boolean firstOfTerm;
    private final long version;
    /** The remembered operations, with the oldest first. */
    private final List<BsonValue> operations;

    private DocumentStamp(Fence before, Fence fence, long version, List<BsonValue> operations) {
        this.fence = fence;
        this.firstOfTerm = !fence.equals(before);
        this.version = version;
        this.operations = new ArrayList<>(operations);
    }

    /**
     * Checks the term against the document's fence, and returns the stamp for the term's write. It throws as
     * {@link Fence#admit} does if the fence refuses the term.
     *
     * @param document the stored document, or null if it is missing
     */
    static DocumentStamp admit(String resource, @Nullable BsonDocument document, Term term) {
        BsonValue field = document == null ? null : document.get(FIELD);
        if (field == null) {
            return new DocumentStamp(Fence.NONE, Fence.NONE.admit(resource, term), 1, List.of());
        }
        BsonDocument seen = field.isDocument() ? field.asDocument() : new BsonDocument();
        Fence before = FenceCollection.parse(resource, seen);
        return new DocumentStamp(
                before,
                before.admit(resource, term),
                seen.getNumber("version").longValue() + 1,
                seen.getArray("operations", new BsonArray()));
    }

    boolean isFirstOfTerm() {
        return firstOfTerm;
    }

    boolean hasOperations() {
        return !operations.isEmpty();
    }

    /** Returns an operation's result, or null if the operation was not done or has been forgotten. */
    @Nullable
    String result(String operationId) {
        for (BsonValue operation : operations) {
            if (operation.asDocument().getString("id").getValue().equals(operationId)) {
                return operation.asDocument().getString("result").getValue();
            }
        }
        return null;
    }

    /**
     * Adds an operation, and removes the oldest ones beyond the retention count. It removes only operations that were
     * recorded with the same count, or by release 0.0.3 or earlier, which recorded no count.
     */
    void record(String operationId, String result, int retention) {
        BsonInt32 kept = new BsonInt32(retention);
        operations.add(new BsonDocument("id", new BsonString(operationId))
                .append("result", new BsonString(result))
                .append("kept", kept));
        int later = 0;
        for (int i = operations.size() - 1; i >= 0; i--) {
            if (operations.get(i).asDocument().getNumber("kept", kept).intValue() == retention && ++later > retention) {
                operations.remove(i);
            }
        }
    }

    BsonDocument encoded() {
        return new BsonDocument("election", new BsonString(fence.election()))
                .append("token", new BsonInt64(fence.token()))
                .append("writer", new BsonInt64(fence.writer()))
                .append("version", new BsonInt64(version))
                .append("operations", new BsonArray(operations));
    }
}
