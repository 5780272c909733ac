package io.mandate.election.store;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Refuses requests that {@link LeaseStore} does not allow, for adapters. Every refusal is an
 * {@link IllegalArgumentException} that names the value, its bounds and what to do.
 */
public final class RequestLimits {
    /** Ten years: a key that must stay for longer needs no lease, and nanoseconds must fit into 64 bits. */
    public static final long TTL_MILLIS_MAX = 315_360_000_000L;

    /** Of a key in a message. */
    private static final int SHOWN_CHARS_MAX = 100;

    private RequestLimits() {}

    public static void requireKey(String key) {
        requireWholeCharacters("key", key, key);
        int bytes = key.getBytes(StandardCharsets.UTF_8).length;
        if (bytes == 0 || bytes > LeaseStore.KEY_BYTES_MAX) {
            throw new IllegalArgumentException("the key '" + beginning(key) + "' of " + bytes
                    + " bytes is not between 1 and " + LeaseStore.KEY_BYTES_MAX + " bytes long: choose another one");
        }
    }

    /** As {@link #requireKey}, but an empty prefix is allowed: all keys begin with it. */
    public static void requirePrefix(String prefix) {
        if (!prefix.isEmpty()) {
            requireKey(prefix);
        }
    }

    /**
     * Stores keep UTF-8, in which half a surrogate pair becomes a question mark, and two keys would become one.
     *
     * @param what names the text in the message, such as "value of key"
     * @param key the key that the text belongs to, or the text itself
     */
    public static void requireWholeCharacters(String what, String key, String text) {
        if (text.codePoints().anyMatch(character -> Character.getType(character) == Character.SURROGATE)) {
            throw new IllegalArgumentException("the " + what + " '" + beginning(key)
                    + "' contains half a surrogate pair, which UTF-8 cannot express: choose whole characters");
        }
    }

    private static String beginning(String text) {
        return text.length() <= SHOWN_CHARS_MAX ? text : text.substring(0, SHOWN_CHARS_MAX) + "…";
    }

    /** Checks the limit of a list. */
    public static void requireLimit(int limit) {
        if (limit < 1 || limit > LeaseStore.LIST_MAX) {
            throw new IllegalArgumentException("a list of " + limit + " entries is not between 1 and "
                    + LeaseStore.LIST_MAX + " entries long: ask for fewer");
        }
    }

    public static void requireWrite(String key, long expectedVersion, String value) {
        requireKey(key);
        requireWholeCharacters("value of the key", key, value);
        int bytes = value.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > LeaseStore.VALUE_BYTES_MAX) {
            throw new IllegalArgumentException("a value of " + bytes + " bytes is longer than "
                    + LeaseStore.VALUE_BYTES_MAX + " bytes: keep it elsewhere, and its place here");
        }
        if (expectedVersion < 0) {
            throw new IllegalArgumentException(
                    "an expected version of " + expectedVersion + " is below 0, which stands for no such key");
        }
    }

    /** Checks the TTL of a new lease against the guarantees of the store. */
    public static void requireTtl(long ttlMillis, StoreGuarantees guarantees) {
        if (ttlMillis < guarantees.ttlMillisMin() || ttlMillis > TTL_MILLIS_MAX) {
            throw new IllegalArgumentException("a TTL of " + ttlMillis + " ms is not between "
                    + guarantees.ttlMillisMin() + " and " + TTL_MILLIS_MAX + " ms: choose another one");
        }
        if (ttlMillis % guarantees.ttlMillisStep() != 0) {
            throw new IllegalArgumentException("a TTL of " + ttlMillis + " ms is no multiple of "
                    + guarantees.ttlMillisStep() + " ms: round it up");
        }
    }

    /** Checks the length of a batch. */
    public static void requireBatch(int items) {
        if (items > LeaseStore.BATCH_MAX) {
            throw new IllegalArgumentException("a batch of " + items + " items has more than " + LeaseStore.BATCH_MAX
                    + ": ask for the rest in another one");
        }
    }

    /** Checks the keys of a batch that writes: no two may be in one directory. */
    public static void requireBatchOfWrites(List<String> keys) {
        requireBatch(keys.size());
        Set<String> directories = new HashSet<>();
        for (String key : keys) {
            if (!directories.add(directory(key))) {
                throw new IllegalArgumentException("2 keys of a batch begin with '" + directory(key)
                        + "': they might be created at 1 version; write the second in another batch");
            }
        }
    }

    /** The directory of a key: the key up to and including its last slash. */
    public static String directory(String key) {
        return key.substring(0, key.lastIndexOf('/') + 1);
    }

    /** Sends one request for each item without waiting, and answers when all have been answered. */
    public static <Q, A> CompletionStage<List<A>> oneByOne(List<Q> requests, Function<Q, CompletionStage<A>> ask) {
        CompletionStage<List<A>> all = CompletableFuture.completedStage(new ArrayList<>());
        for (Q request : requests) {
            all = all.thenCombine(ask.apply(request), (before, answer) -> {
                before.add(answer);
                return before;
            });
        }
        return all;
    }
}
