package io.mandate.store.mongodb;

import com.mongodb.ClientSessionOptions;
import com.mongodb.MongoException;
import com.mongodb.ReadConcern;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Projections;
import com.mongodb.client.model.UpdateOptions;
import com.mongodb.connection.ClusterType;
import io.mandate.election.store.RequestTimeout;
import io.mandate.election.store.StoreException;
import io.mandate.election.store.Watch;
import io.mandate.election.store.records.CasGuarantees;
import io.mandate.election.store.records.CasStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.conversions.Bson;
import org.jspecify.annotations.Nullable;

/**
 * The {@link CasStore} on MongoDB, with one document {@code {_id, version, content, summary}} for each record. Each
 * write stores a random UUID as the version, so a version never repeats, even after the document was deleted.
 * Thread-safe.
 *
 * <p>The application's client may retry a write. That is harmless, because the server recognises the retry and returns
 * the first result (MongoDB's manual, "Retryable Writes").
 */
final class MongoRecords implements CasStore, RequestTimeout.Owner {
    private final ClientSource clients;
    private final MongoOptions options;
    private final Requests requests;
    private final ChangeStream changes;

    /**
     * Creates the store.
     *
     * @param clients the source of the client, which is closed when this object is closed
     */
    MongoRecords(ClientSource clients, MongoOptions options) {
        this.clients = clients;
        this.options = options;
        this.requests = new Requests(clients, options);
        this.changes = new ChangeStream(clients, options);
    }

    @Override
    public RequestTimeout requestTimeout() {
        return requests.timeout();
    }

    @Override
    public CasGuarantees guarantees() {
        return CasGuarantees.of(options.store(), true).withWatches();
    }

    /**
     * Reads a record with a linearizable read. With the read concern {@code majority}, a primary that does not yet know
     * that it was replaced would return a stale record.
     */
    @Override
    public CompletionStage<VersionedRecord> read(String name) {
        return requests.ask(
                CasStore.isLease(name),
                "read a record",
                (client, records) -> record(
                        name,
                        records.withReadConcern(ReadConcern.LINEARIZABLE)
                                .find(Filters.eq(name))
                                .first()));
    }

    @Override
    public CompletionStage<List<VersionedRecord>> readAll(List<String> names) {
        return requests.ask(names.stream().allMatch(CasStore::isLease), "read records", (client, records) -> {
            Map<String, BsonDocument> found = new HashMap<>();
            findAll(client, records, Filters.in("_id", names))
                    .forEach(document -> found.put(document.getString("_id").getValue(), document));
            return names.stream().map(name -> record(name, found.get(name))).toList();
        });
    }

    @Override
    public CompletionStage<Set<String>> existing(String prefix) {
        return requests.ask(
                false,
                "list records",
                (client, records) -> findAll(client, records, Filters.regex("_id", "^" + prefix)).stream()
                        .map(document -> document.getString("_id").getValue())
                        .collect(Collectors.toSet()));
    }

    /**
     * Reads all matching documents, including the effects of all acknowledged writes. MongoDB guarantees a linearizable
     * read only for a single document, and each such read costs a write to a majority. So this method makes one
     * linearizable read, only to get a cluster time that is after all acknowledged writes. The documents then come from
     * a causally consistent majority read at that time or later.
     */
    private static List<BsonDocument> findAll(MongoClient client, MongoCollection<BsonDocument> records, Bson filter) {
        try (ClientSession first = client.startSession(
                        ClientSessionOptions.builder().causallyConsistent(false).build());
                ClientSession second = client.startSession(
                        ClientSessionOptions.builder().causallyConsistent(true).build())) {
            records.withReadConcern(ReadConcern.LINEARIZABLE)
                    .find(first, filter)
                    .projection(Projections.include("_id"))
                    .forEach(_ -> {});
            second.advanceClusterTime(first.getClusterTime());
            second.advanceOperationTime(Objects.requireNonNull(first.getOperationTime(), "the time of a read"));
            return records.withReadConcern(ReadConcern.MAJORITY)
                    .find(second, filter)
                    .into(new ArrayList<>());
        }
    }

    private VersionedRecord record(String name, @Nullable BsonDocument found) {
        if (found == null) {
            return VersionedRecord.ABSENT;
        }
        if (!found.isString("content") || !found.isString("version")) {
            throw new StoreException("document " + name + " of " + options.store()
                    + " was not written by Mandate: delete it, and let no other program write to this collection");
        }
        return new VersionedRecord(
                found.getString("content").getValue(),
                found.getString("version").getValue());
    }

    @Override
    public CompletionStage<Optional<String>> compareAndSet(
            String name, String expectedVersion, String content, String summary) {
        String version = UUID.randomUUID().toString();
        BsonDocument fields = new BsonDocument("version", new BsonString(version))
                .append("content", new BsonString(content))
                .append("summary", new BsonString(summary));
        return requests.ask(CasStore.isLease(name), "write a record", (client, records) -> {
            boolean written = expectedVersion.isEmpty()
                    ? create(client, records, name, fields)
                    : replace(records, name, expectedVersion, fields);
            return written ? Optional.of(version) : Optional.empty();
        });
    }

    /**
     * Creates a record with an upsert. An insert is not safe, because the driver reports a duplicate key even if no
     * majority has the conflicting document.
     */
    private static boolean create(
            MongoClient client, MongoCollection<BsonDocument> records, String name, BsonDocument fields) {
        Bson insert = new BsonDocument("$setOnInsert", fields);
        if (client.getClusterDescription().getType() == ClusterType.REPLICA_SET) {
            return records.updateOne(Filters.eq(name), insert, new UpdateOptions().upsert(true))
                            .getUpsertedId()
                    != null;
        }
        try {
            return records.updateMany(Filters.eq(name), insert, UniqueIds.upsert())
                            .getUpsertedId()
                    != null;
        } catch (MongoException failure) {
            if (Failures.has(failure, Failures.DUPLICATE_KEY)) {
                // Another writer was faster. The second request finds its document, and waits for a majority.
                return records.updateMany(Filters.eq(name), insert, UniqueIds.upsert())
                                .getUpsertedId()
                        != null;
            }
            if (Failures.has(failure, UniqueIds.SHARD_KEY_NOT_FOUND)) {
                throw new StoreException(
                        "no record was created: "
                                + UniqueIds.refusal(records.getNamespace().getFullName()),
                        failure);
            }
            throw failure;
        }
    }

    private static boolean replace(
            MongoCollection<BsonDocument> records, String name, String expectedVersion, BsonDocument fields) {
        Bson expected = Filters.and(Filters.eq(name), Filters.eq("version", expectedVersion));
        return records.updateOne(expected, new BsonDocument("$set", fields)).getMatchedCount() == 1;
    }

    @Override
    public Watch watch(String name, Runnable changed) {
        return changes.watch(name, changed);
    }

    @Override
    public void close() {
        requests.close();
        changes.close();
        clients.close();
    }
}
