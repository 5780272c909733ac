package io.mandate.store.mongodb;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import io.mandate.election.store.LeaseStore;
import io.mandate.fixtures.MongoReplicaSet;
import io.mandate.testkit.internal.LossyProxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.bson.Document;

/** The replica set of three that the tests share, started by the first one and ended with the JVM. */
final class Shared {
    /** The tests do not ask how fast a store is. */
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    static final MongoReplicaSet SET = start();
    static final MongoClient CLIENT = MongoClients.create(SET.address("app") + "&w=majority");

    private static final Random NAMES = new Random(1);

    private Shared() {}

    private static MongoReplicaSet start() {
        MongoReplicaSet set = new MongoReplicaSet(3);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            try {
                set.close();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }));
        try {
            set.start();
            return set;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    static String freshName() {
        return "n" + Long.toHexString(NAMES.nextLong());
    }

    static MongoRecords records(String address, Duration timeout) {
        return new MongoStoreProvider(Map.of()).records(address, timeout);
    }

    static LeaseStore store() {
        return MongoStore.on(CLIENT, MongoOptions.of("app").withTimeout(TIMEOUT));
    }

    /** A client whose requests {@link #fail} can tell from all others. */
    static MongoClient client(String name, String options) {
        return MongoClients.create(SET.address("app") + "&appName=" + name + options);
    }

    /** Returns a proxy to the primary that loses the answer to the first command with this name. */
    static LossyProxy losingAnswerTo(String command) throws IOException {
        LossyProxy proxy = LossyProxy.to(SET.port(SET.primary()));
        proxy.loseAnswerTo(request -> request.contains(command + "\0"));
        return proxy;
    }

    static MongoClient client(LossyProxy proxy, String options) {
        return MongoClients.create("mongodb://127.0.0.1:" + proxy.port() + "/?directConnection=true" + options);
    }

    /**
     * Makes the primary fail a command of one client. A server has one such fail point, so only one test of a class may
     * use it at a time.
     *
     * @param how as MongoDB's {@code failCommand} takes it
     */
    static void fail(String client, String command, int times, String how) {
        Document data = Document.parse(how).append("appName", client).append("failCommands", List.of(command));
        SET.run(
                SET.primary(),
                new Document("configureFailPoint", "failCommand")
                        .append("mode", new Document("times", times))
                        .append("data", data));
    }

    static <A> A get(CompletionStage<A> answer) throws Exception {
        return answer.toCompletableFuture().get(2, TimeUnit.MINUTES);
    }
}
