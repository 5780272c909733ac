package io.mandate.store.mongodb;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCursor;
import com.mongodb.client.model.Aggregates;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Projections;
import io.mandate.election.spi.retry.Backoff;
import io.mandate.election.spi.retry.LogText;
import io.mandate.election.store.Watch;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.conversions.Bson;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves all watches of a store from one MongoDB change stream, on a thread that runs while watches exist. A broken
 * stream is not resumed: a new one is opened, and all watches are notified because changes may have been missed.
 * Thread-safe.
 */
final class ChangeStream implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeStream.class);
    private static final Backoff PAUSES = Backoff.between(Duration.ofMillis(100), Duration.ofSeconds(5));

    /**
     * How long the server waits for changes before it sends an empty response. The thread can outlive the last watch by
     * that long.
     */
    private static final Duration AWAIT = Duration.ofSeconds(2);

    /**
     * Reduces each event to the record's name, and drops the events of lease records. Otherwise every process would
     * receive every renewal.
     */
    private static final List<Bson> PIPELINE = List.of(
            Aggregates.match(Filters.not(Filters.regex("documentKey._id", "^lease/"))),
            Aggregates.project(Projections.include("documentKey")));

    private final class RecordWatch implements Watch {
        private final String name;
        private final Runnable changed;

        RecordWatch(String name, Runnable changed) {
            this.name = name;
            this.changed = changed;
        }

        @Override
        public void close() {
            watches.remove(this);
        }
    }

    private final ClientSource clients;
    private final MongoOptions options;
    private final Set<RecordWatch> watches = ConcurrentHashMap.newKeySet();
    private final CountDownLatch closed = new CountDownLatch(1);
    private boolean running;

    ChangeStream(ClientSource clients, MongoOptions options) {
        this.clients = clients;
        this.options = options;
    }

    Watch watch(String name, Runnable changed) {
        RecordWatch watch = new RecordWatch(name, changed);
        synchronized (this) {
            if (closed.getCount() == 0) {
                return Watch.NONE;
            }
            watches.add(watch);
            if (!running) {
                running = true;
                Daemons.named("mandate-mongodb-changes").newThread(this::run).start();
                return watch;
            }
        }
        changed.run();
        return watch;
    }

    /** Whether the thread should continue. After it has returned false, the next watch starts a new thread. */
    private synchronized boolean goesOn() {
        running = isWanted();
        return running;
    }

    private boolean isWanted() {
        return closed.getCount() > 0 && !watches.isEmpty();
    }

    private void run() {
        int failures = 0;
        while (goesOn()) {
            MongoClient client = clients.client();
            try (MongoCursor<BsonDocument> events = open(client)) {
                failures = 0;
                tell(name -> true);
                follow(events);
            } catch (RuntimeException broken) {
                if (Failures.isRefusedLogin(broken)) {
                    clients.refused(client);
                }
                if (failures == 0 && isWanted()) {
                    LOG.info(
                            "store-watch-interrupted store=\"{}\" cause=\"{}\"",
                            options.store(),
                            LogText.escaped(Failures.reason(broken, options.database(), timeout())));
                    tell(name -> true);
                }
                pause(failures++);
            }
        }
    }

    private Duration timeout() {
        return AWAIT.plus(options.timeout());
    }

    private MongoCursor<BsonDocument> open(MongoClient client) {
        return Majority.database(client, options.database(), timeout())
                .getCollection(options.collection())
                .watch(PIPELINE)
                .maxAwaitTime(AWAIT.toMillis(), TimeUnit.MILLISECONDS)
                .withDocumentClass(BsonDocument.class)
                .cursor();
    }

    /**
     * Notifies the watches of each change, while any watch exists. Returns early after an event that names no record,
     * such as the drop of the collection, because such an event ends the stream.
     */
    private void follow(MongoCursor<BsonDocument> events) {
        while (isWanted()) {
            BsonDocument event = events.tryNext();
            if (event != null && !event.isDocument("documentKey")) {
                return;
            }
            if (event != null && event.getDocument("documentKey").get("_id") instanceof BsonString name) {
                tell(name.getValue()::equals);
            }
        }
    }

    private void tell(Predicate<String> names) {
        watches.stream().filter(watch -> names.test(watch.name)).forEach(watch -> watch.changed.run());
    }

    private void pause(int failures) {
        try {
            if (closed.await(PAUSES.pause(failures, ThreadLocalRandom.current()).toNanos(), TimeUnit.NANOSECONDS)) {
                watches.clear();
            }
        } catch (InterruptedException interrupted) {
            close();
        }
    }

    @Override
    public void close() {
        closed.countDown();
        watches.clear();
    }
}
