package io.mandate.store.mongodb;

import com.mongodb.MongoCommandException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import com.mongodb.connection.ClusterConnectionMode;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.bson.Document;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a MongoDB deployment before the store's first request. It rejects one that could lose a fencing token or
 * return a stale one, such as a standalone server. It warns of one that may stop after a single failure, such as a
 * replica set with an arbiter. The replica set's configuration is checked only if the user may read it, and not behind
 * a router.
 */
final class Deployment {
    private static final Logger LOG = LoggerFactory.getLogger(Deployment.class);

    private Deployment() {}

    /**
     * Checks the deployment and the store's collection, and logs a warning for each weakness.
     *
     * @throws StoreException if the deployment or the collection is unsafe
     */
    static void examine(MongoClient client, MongoOptions options, Duration timeout) {
        String store = options.store();
        MongoDatabase admin = Majority.database(client, "admin", timeout);
        Document hello = admin.runCommand(new Document("hello", 1));
        boolean direct = client.getClusterDescription().getConnectionMode() == ClusterConnectionMode.SINGLE;
        Document configuration = hello.containsKey("setName") ? configuration(admin) : new Document();
        for (String weakness : weaknesses(store, hello, configuration, direct)) {
            LOG.warn("store-may-stop store=\"{}\" cause=\"{}\"", store, LogText.escaped(weakness));
        }
        PlainCollections.fault(Majority.database(client, options.database(), timeout), List.of(options.collection()))
                .ifPresent(fault -> {
                    throw new StoreException(fault);
                });
    }

    /** Returns the replica set's configuration, or an empty document if this user may not read it. */
    private static Document configuration(MongoDatabase admin) {
        try {
            return admin.runCommand(new Document("replSetGetConfig", 1)).get("config", new Document());
        } catch (MongoCommandException hidden) {
            return new Document();
        }
    }

    /**
     * Returns the reasons why the deployment may stop after one failure, and throws if it is unsafe.
     *
     * @param direct whether the client connects to a single server only
     */
    static List<String> weaknesses(String store, Document hello, Document configuration, boolean direct) {
        if (!hello.containsKey("setName") && !"isdbgrid".equals(hello.get("msg"))) {
            throw new StoreException("the server of " + store + " is in no replica set, so it has no linearizable"
                    + " reads: start mongod with --replSet and run rs.initiate(); one member is enough");
        }
        if (Boolean.FALSE.equals(configuration.get("writeConcernMajorityJournalDefault"))) {
            throw new StoreException("the replica set of " + store + " has writeConcernMajorityJournalDefault: false,"
                    + " so a read can return a token that a crash undoes: set it to true by rs.reconfig()");
        }
        List<String> weaknesses = new ArrayList<>();
        if (!hello.getList("arbiters", String.class, List.of()).isEmpty()) {
            weaknesses.add("an arbiter acknowledges no writes, so elections may stop while one member with data is"
                    + " down; replace it by such a member");
        }
        if (direct && hello.getList("hosts", String.class, List.of()).size() > 1) {
            weaknesses.add("the client keeps to one member, and will not find the next primary; add replicaSet="
                    + hello.getString("setName") + " to the address, without directConnection");
        }
        return weaknesses;
    }
}
