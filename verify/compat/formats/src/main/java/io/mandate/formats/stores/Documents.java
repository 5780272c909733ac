package io.mandate.formats.stores;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import io.mandate.fixtures.MongoReplicaSet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.TreeSet;
import org.bson.BsonDocument;
import org.bson.Document;
import org.bson.json.JsonMode;
import org.bson.json.JsonWriterSettings;

/** A real MongoDB. The collections of one database are saved in canonical Extended JSON, which keeps all types. */
public final class Documents implements Saved {
    public static final String DATABASE = "app";

    private static final JsonWriterSettings CANONICAL =
            JsonWriterSettings.builder().outputMode(JsonMode.EXTENDED).build();

    private final MongoReplicaSet server = new MongoReplicaSet(1);
    private final MongoClient client;

    public Documents() throws IOException {
        try {
            server.start();
        } catch (IOException | RuntimeException | Error failed) {
            server.close();
            throw failed;
        }
        client = MongoClients.create(server.address(DATABASE));
    }

    public MongoClient client() {
        return client;
    }

    public MongoCollection<Document> collection(String name) {
        return client.getDatabase(DATABASE).getCollection(name);
    }

    @Override
    public void save(Path fixture) throws IOException {
        JsonObject collections = new JsonObject();
        for (String name : client.getDatabase(DATABASE).listCollectionNames().into(new TreeSet<>())) {
            JsonArray documents = new JsonArray();
            collection(name)
                    .find()
                    .sort(new Document("_id", 1))
                    .forEach(document -> documents.add(JsonParser.parseString(document.toJson(CANONICAL))));
            collections.add(name, documents);
        }
        JsonFiles.write(fixture, collections);
    }

    @Override
    public void load(Path fixture) throws IOException {
        JsonFiles.read(fixture)
                .asMap()
                .forEach((name, documents) -> documents
                        .getAsJsonArray()
                        .forEach(document -> collection(name)
                                .withDocumentClass(BsonDocument.class)
                                .insertOne(BsonDocument.parse(document.toString()))));
    }

    @Override
    public void close() throws IOException {
        client.close();
        server.close();
    }
}
