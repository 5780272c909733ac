package io.mandate.store.mongodb;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Sorts;
import io.mandate.election.guard.GuardedWork;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.bson.Document;

/** A list of entries in a collection that all tests share. */
final class Ledger {
    private static final AtomicInteger PLACES = new AtomicInteger();

    static {
        Shared.CLIENT.getDatabase("app").createCollection("ledger");
    }

    final String name = Shared.freshName();

    MongoGuard guard(MongoClient client) {
        return MongoGuard.on(client, "app")
                .resource(name)
                .timeout(Shared.TIMEOUT)
                .build();
    }

    /** With the client that the session is of. */
    String append(ClientSession session, MongoClient client, String entry) {
        collection(client)
                .insertOne(
                        session,
                        new Document("_id", PLACES.incrementAndGet())
                                .append("ledger", name)
                                .append("entry", entry));
        return entry;
    }

    GuardedWork<ClientSession, String> appending(String entry) {
        return session -> append(session, Shared.CLIENT, entry);
    }

    List<String> entries() {
        return collection(Shared.CLIENT)
                .find(Filters.eq("ledger", name))
                .sort(Sorts.ascending("_id"))
                .map(found -> found.getString("entry"))
                .into(new ArrayList<>());
    }

    static MongoCollection<Document> collection(MongoClient client) {
        return client.getDatabase("app").getCollection("ledger");
    }
}
