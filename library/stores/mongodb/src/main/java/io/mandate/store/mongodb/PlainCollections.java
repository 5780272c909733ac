package io.mandate.store.mongodb;

import com.mongodb.MongoCommandException;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.bson.Document;

/**
 * Checks that Mandate's collections are ordinary ones. A capped collection, a view, a time series or a collation could
 * lose documents, or break the one-to-one mapping from names to documents.
 */
final class PlainCollections {
    private PlainCollections() {}

    /**
     * Describes the first of the named collections that is not ordinary, with the remedy. Returns empty if all are
     * ordinary or missing, or if this user may not list collections.
     */
    static Optional<String> fault(MongoDatabase database, List<String> names) {
        List<Document> present;
        try {
            present =
                    database.listCollections().filter(Filters.in("name", names)).into(new ArrayList<>());
        } catch (MongoCommandException failure) {
            if (Failures.isRefusedLogin(failure)) {
                return Optional.empty();
            }
            throw failure;
        }
        return present.stream()
                .flatMap(collection -> fault(collection)
                        .map(what -> "the collection " + database.getName() + "." + collection.getString("name") + " "
                                + what + "; copy its documents to a collection of that name without options")
                        .stream())
                .findFirst();
    }

    private static Optional<String> fault(Document collection) {
        Document options = collection.get("options", new Document());
        if (!"collection".equals(collection.get("type", "collection"))) {
            return Optional.of("is a view or a time series, in which _id is not unique");
        }
        if (Boolean.TRUE.equals(options.get("capped"))) {
            return Optional.of("is capped, so MongoDB deletes its oldest documents");
        }
        return options.containsKey("collation")
                ? Optional.of("has a collation, which can treat two different names as equal")
                : Optional.empty();
    }
}
