package io.mandate.store.mongodb;

import com.mongodb.MongoClientSettings;
import com.mongodb.ReadConcern;
import com.mongodb.ReadPreference;
import com.mongodb.WriteConcern;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoDatabase;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Opens a MongoDB database with a journaled majority write concern and reads from the primary, so that acknowledged
 * writes survive a failover. These settings override the settings of the application's client.
 */
final class Majority {
    static final WriteConcern JOURNALED = WriteConcern.MAJORITY.withJournal(true);

    private static final Pattern DATABASE = Pattern.compile("[^/\\\\. \"$\\p{Cntrl}]{1,63}");

    /** MongoDB's own databases. In {@code local}, it ignores the write concern and replicates nothing. */
    private static final Set<String> RESERVED = Set.of("local", "config", "admin");

    private Majority() {}

    static void requireDatabase(String name) {
        if (!DATABASE.matcher(name).matches()) {
            throw new IllegalArgumentException("'" + name + "' is no name of a MongoDB database: choose 1 to 63"
                    + " characters without spaces and /\\.\"$, such as app");
        }
        if (RESERVED.contains(name)) {
            throw new IllegalArgumentException("the database " + name + " is MongoDB's own: choose one of the"
                    + " application, and name the database of a login by authSource=" + name);
        }
    }

    /** Returns the database with the safe settings and a timeout for each request. */
    static MongoDatabase database(MongoClient client, String name, Duration timeout) {
        return database(client, name).withTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Returns the database without setting a timeout. Requests inside a transaction have the transaction's timeout, and
     * the driver rejects another one.
     */
    static MongoDatabase database(MongoClient client, String name) {
        return client.getDatabase(name)
                .withCodecRegistry(MongoClientSettings.getDefaultCodecRegistry())
                .withReadPreference(ReadPreference.primary())
                .withReadConcern(ReadConcern.DEFAULT)
                .withWriteConcern(JOURNALED);
    }
}
