package io.mandate.verify.election;

import static com.mongodb.client.model.Filters.and;
import static com.mongodb.client.model.Filters.eq;
import static com.mongodb.client.model.Updates.set;
import static com.mongodb.client.model.Updates.setOnInsert;
import static java.util.Objects.requireNonNull;

import com.mongodb.ConnectionString;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.UpdateOptions;
import io.mandate.demo.Ledger;
import io.mandate.election.Term;
import io.mandate.store.mongodb.MongoDocumentGuard;
import io.mandate.store.mongodb.MongoGuard;
import org.bson.Document;

/** A ledger in a document of MongoDB. */
final class MongoLedger implements Ledger, AutoCloseable {
    private static final String ID = "ledger";
    private static final String TEXT = "text";

    /** How the document is written. */
    enum Way {
        PLAIN,
        TRANSACTION,
        DOCUMENT
    }

    private final MongoClient client;
    private final MongoCollection<Document> ledgers;
    private final MongoGuard transactions;
    private final MongoDocumentGuard document;
    private final Way way;

    MongoLedger(String address, Way way) {
        String database = requireNonNull(new ConnectionString(address).getDatabase());
        this.client = MongoClients.create(address);
        this.ledgers = client.getDatabase(database).getCollection("ledgers");
        this.transactions = MongoGuard.on(client, database).resource(ID).build();
        this.document = MongoDocumentGuard.on(ledgers, ID);
        this.way = way;
        ledgers.updateOne(eq(ID), setOnInsert(TEXT, ""), new UpdateOptions().upsert(true));
    }

    @Override
    public Snapshot read() {
        return new Snapshot(requireNonNull(ledgers.find(eq(ID)).first()).getString(TEXT), "");
    }

    @Override
    public boolean append(Term term, Snapshot seen, String line) {
        String longer = seen.with(line);
        return switch (way) {
            case PLAIN -> ledgers.updateOne(eq(ID), set(TEXT, longer)).getMatchedCount() == 1;
            case TRANSACTION ->
                transactions.update(
                        term,
                        session -> ledgers.updateOne(session, and(eq(ID), eq(TEXT, seen.text())), set(TEXT, longer))
                                        .getMatchedCount()
                                == 1);
            case DOCUMENT -> document.update(term, content -> content.replace(TEXT, seen.text(), longer));
        };
    }

    @Override
    public void close() {
        client.close();
    }
}
