package io.mandate.store.mongodb;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import io.mandate.testkit.GuardConformance;
import io.mandate.testkit.internal.LossyProxy;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.Document;
import org.bson.json.JsonMode;
import org.bson.json.JsonWriterSettings;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;

/** What the conformance suites of both guards share, on a replica set and on shards. */
abstract class GuardSuite<R> extends GuardConformance<R> {
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Every type of BSON, and names and shapes that codecs or the server treat specially. */
    static final String FOREIGN = """
            {z: 1, payer: {$ref: 'parties', $id: 7, kind: 'company'}, reversed: {$id: 7, $ref: 'parties'},
             lines: [{by: {$ref: 'parties', $id: 8, $db: 'crm', role: 'agent'}}, [null, {b: 1, a: 2}]],
             long: {$numberLong: '1'}, double: {$numberDouble: '-0.0'}, nan: {$numberDouble: 'NaN'},
             decimal: {$numberDecimal: '1.500'}, date: {$date: {$numberLong: '-62135596800001'}},
             legacy: {$binary: {base64: 'AAECAwQFBgcICQoLDA0ODw==', subType: '03'}},
             uuid: {$binary: {base64: 'AAECAwQFBgcICQoLDA0ODw==', subType: '04'}},
             own: {$binary: {base64: 'AAE=', subType: '80'}}, time: {$timestamp: {t: 1, i: 2}},
             pattern: {$regularExpression: {pattern: '^a', options: 'ix'}}, code: {$code: 'f()'},
             scoped: {$code: 'g()', $scope: {n: {$numberLong: '2'}}}, symbol: {$symbol: 's'}, least: {$minKey: 1},
             nothing: {$undefined: true}, oid: {$oid: '0123456789abcdef01234567'}, text: '$z',
             'a.b': {'c.d': 1, $e: 2}, a: {b: 3, '': true}}""";

    final String name = UUID.randomUUID().toString();
    final Server server;

    /** The one that the guard and its work use. */
    MongoClient client;

    private final String collection;
    private @Nullable LossyProxy proxy;

    GuardSuite(Server server, String collection) {
        this.server = server;
        this.client = server.client();
        this.collection = collection;
    }

    final MongoCollection<Document> collection(MongoClient of) {
        return of.getDatabase("app").getCollection(collection);
    }

    /** From now on, the client loses the answer to the first request with this field. */
    final void loseAnswerTo(String field, String options) throws IOException {
        proxy = LossyProxy.to(server.port());
        proxy.loseAnswerTo(request -> request.contains(field + "\0"));
        client = MongoClients.create(server.address().apply(proxy.port()) + options);
    }

    @AfterEach
    final void closeProxy() throws IOException {
        if (proxy != null) {
            client.close();
            proxy.close();
        }
    }

    @Override
    protected final Callable<?> createAsOthers() {
        MongoCollection<BsonDocument> raw = collection(server.client()).withDocumentClass(BsonDocument.class);
        raw.insertOne(BsonDocument.parse(FOREIGN).append("_id", new BsonString(name)));
        return () -> {
            BsonDocument found =
                    Objects.requireNonNull(raw.find(Filters.eq(name)).first());
            found.remove("entries");
            return exactly(found);
        };
    }

    /** With all types and in the stored order, without the guard's field. */
    static String exactly(BsonDocument document) {
        document.remove(DocumentStamp.FIELD);
        return document.toJson(
                JsonWriterSettings.builder().outputMode(JsonMode.EXTENDED).build());
    }
}
