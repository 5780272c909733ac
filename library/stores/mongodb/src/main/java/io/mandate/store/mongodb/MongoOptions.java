package io.mandate.store.mongodb;

import java.time.Duration;
import java.util.regex.Pattern;

/**
 * The settings of a {@link MongoStore}. Instances are immutable: start with {@link #of}, and derive copies with the
 * {@code with} methods.
 *
 * @param database the name of the database, of 1 to 63 characters that MongoDB allows; not {@code local},
 *     {@code config} or {@code admin}
 * @param collection the name of the collection, of 1 to 120 letters, digits, dots, hyphens and underscores. The first
 *     write creates the collection
 * @param timeout the timeout of one request, from 100 ms to 60 s
 * @param timeoutFollowsTtl whether a request may take a third of the TTL when that is longer than {@code timeout}; true
 *     unless you set a timeout
 * @apiNote For applications.
 */
public record MongoOptions(String database, String collection, Duration timeout, boolean timeoutFollowsTtl) {
    /** The default name of the collection. */
    public static final String COLLECTION_DEFAULT = "mandate";

    /** The default request timeout, 2 s. Every request, even a read, waits for the journals of a majority. */
    public static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(2);

    private static final Pattern COLLECTION = Pattern.compile("(?!system\\.)\\w[\\w.-]{0,119}");
    private static final Duration TIMEOUT_MIN = Duration.ofMillis(100);
    private static final Duration TIMEOUT_MAX = Duration.ofSeconds(60);

    /**
     * Creates the options.
     *
     * @throws IllegalArgumentException if a value is malformed or out of range
     */
    public MongoOptions {
        Majority.requireDatabase(database);
        if (!COLLECTION.matcher(collection).matches()) {
            throw new IllegalArgumentException("'" + collection + "' is no name for the collection of a store: choose 1"
                    + " to 120 letters, digits, dots, hyphens and underscores, such as " + COLLECTION_DEFAULT);
        }
        if (timeout.compareTo(TIMEOUT_MIN) < 0 || timeout.compareTo(TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException("a timeout of " + timeout + " for MongoDB is not between " + TIMEOUT_MIN
                    + " and " + TIMEOUT_MAX + ": choose another one");
        }
    }

    /** Returns the default options for a database, with the collection {@value #COLLECTION_DEFAULT}. */
    public static MongoOptions of(String database) {
        return new MongoOptions(database, COLLECTION_DEFAULT, TIMEOUT_DEFAULT, true);
    }

    /** Returns a copy that uses another collection. */
    public MongoOptions withCollection(String name) {
        return new MongoOptions(database, name, timeout, timeoutFollowsTtl);
    }

    /** Returns a copy with a fixed request timeout, which does not grow with the TTL. */
    public MongoOptions withTimeout(Duration limit) {
        return new MongoOptions(database, collection, limit, false);
    }

    /** The name of the store in messages. */
    String store() {
        return "MongoDB collection " + database + "." + collection;
    }
}
