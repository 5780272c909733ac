package io.mandate.store.mongodb;

import com.mongodb.MongoCommandException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import io.mandate.election.guard.GuardException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/**
 * Gives a {@link MongoGuard} access to its three collections, for fences, completed operations and active writers, and
 * creates them on first use. Thread-safe.
 */
final class GuardCollections {
    private final MongoDatabase database;
    private final String resource;
    private final FenceCollection fence;
    private final OperationCollection operations;
    private final WriterCollection writers;
    private final Predecessors predecessors;
    private volatile boolean created;

    private GuardCollections(
            MongoDatabase database,
            String resource,
            FenceCollection fence,
            OperationCollection operations,
            WriterCollection writers,
            Predecessors predecessors) {
        this.database = database;
        this.resource = resource;
        this.fence = fence;
        this.operations = operations;
        this.writers = writers;
        this.predecessors = predecessors;
    }

    /**
     * Returns the collections of a guard.
     *
     * @param fences creates a resource's fence; tests use it to inject faults
     */
    static GuardCollections of(
            MongoClient client,
            GuardOptions options,
            Duration retention,
            BiFunction<MongoDatabase, String, FenceCollection> fences) {
        MongoDatabase database = Majority.database(client, options.database(), options.timeout());
        MongoDatabase inTransactions = Majority.database(client, options.database());
        MongoDatabase admin = Majority.database(client, "admin", options.timeout());
        WriterCollection writers = new WriterCollection(database, options.resource());
        return new GuardCollections(
                database,
                options.resource(),
                fences.apply(inTransactions, options.resource()),
                new OperationCollection(inTransactions, options.resource(), retention),
                writers,
                new Predecessors(
                        admin, new FenceCollection(database, options.resource()), writers, options.resource()));
    }

    /**
     * Creates the missing collections and their index, outside of any transaction. It checks what exists first, because
     * a schema change waits for all open transactions on the collection, including that of a paused leader.
     */
    void create() {
        if (created) {
            return;
        }
        List<String> names = List.of(FenceCollection.NAME, OperationCollection.NAME, WriterCollection.NAME);
        PlainCollections.fault(database, names).ifPresent(fault -> {
            throw GuardException.nothingWritten(resource, fault, null);
        });
        createMissing(database, names);
        OperationCollection.createIndex(database);
        created = true;
    }

    static void createMissing(MongoDatabase database, List<String> names) {
        List<String> present = database.listCollectionNames()
                .authorizedCollections(true)
                .filter(Filters.in("name", names))
                .into(new ArrayList<>());
        names.stream().filter(name -> !present.contains(name)).forEach(name -> create(database, name));
    }

    private static void create(MongoDatabase database, String name) {
        try {
            database.createCollection(name);
        } catch (MongoCommandException failure) {
            if (!Failures.has(failure, Failures.NAMESPACE_EXISTS)) {
                throw failure;
            }
        }
    }

    FenceCollection fence() {
        return fence;
    }

    OperationCollection operations() {
        return operations;
    }

    WriterCollection writers() {
        return writers;
    }

    Predecessors predecessors() {
        return predecessors;
    }
}
