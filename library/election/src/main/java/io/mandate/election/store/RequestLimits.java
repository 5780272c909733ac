package io.mandate.election.store;

import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Argument checks for adapters, which refuse the requests that {@link LeaseStore} does not allow. A failed check throws
 * an {@link IllegalArgumentException} whose message names the value, its bounds and the remedy.
 *
 * @apiNote For integrations.
 */
public final class RequestLimits {
    /**
     * The longest TTL, in milliseconds: ten years. A key that must stay longer needs no lease, and the TTL in
     * nanoseconds must fit into 64 bits.
     */
    public static final long TTL_MILLIS_MAX = 315_360_000_000L;

    /** The most characters of a key that a message shows. */
    private static final int SHOWN_CHARS_MAX = 100;

    private RequestLimits() {}

    /** Checks that a key has 1 to {@value LeaseStore#KEY_BYTES_MAX} bytes of UTF-8, and no unpaired surrogate. */
    public static void requireKey(String key) {
        requireWholeCharacters("key", key, key);
        int bytes = key.getBytes(StandardCharsets.UTF_8).length;
        if (bytes == 0 || bytes > LeaseStore.KEY_BYTES_MAX) {
            throw new IllegalArgumentException("the key '" + beginning(key) + "' of " + bytes
                    + " bytes is not between 1 and " + LeaseStore.KEY_BYTES_MAX + " bytes long: choose another one");
        }
    }

    /**
     * Checks a prefix as {@link #requireKey} checks a key, but also allows the empty prefix, which matches all keys.
     */
    public static void requirePrefix(String prefix) {
        if (!prefix.isEmpty()) {
            requireKey(prefix);
        }
    }

    /**
     * Checks that a text has no unpaired surrogate. Stores keep UTF-8, in which such a character becomes a question
     * mark, so two different keys could become the same key.
     *
     * @param what a description of the text for the message, such as "value of key"
     * @param key the key that the text belongs to, or the text itself, for the message
     */
    public static void requireWholeCharacters(String what, String key, String text) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(CharBuffer.wrap(text.toCharArray()))) {
            throw new IllegalArgumentException("the " + what + " '" + beginning(key)
                    + "' contains half a surrogate pair, which UTF-8 cannot express: choose whole characters");
        }
    }

    private static String beginning(String text) {
        return text.length() <= SHOWN_CHARS_MAX ? text : text.substring(0, SHOWN_CHARS_MAX) + "…";
    }

    /** Checks that the limit of a list is between 1 and {@value LeaseStore#LIST_MAX}. */
    public static void requireLimit(int limit) {
        if (limit < 1 || limit > LeaseStore.LIST_MAX) {
            throw new IllegalArgumentException("a list of " + limit + " entries is not between 1 and "
                    + LeaseStore.LIST_MAX + " entries long: choose a limit in that range");
        }
    }

    /**
     * Checks the arguments of a compare-and-set. The key must pass {@link #requireKey}, the expected version must not
     * be negative, and the value must have at most {@value LeaseStore#VALUE_BYTES_MAX} bytes of UTF-8 and no unpaired
     * surrogate.
     */
    public static void requireWrite(String key, long expectedVersion, String value) {
        requireKey(key);
        requireWholeCharacters("value of the key", key, value);
        int bytes = value.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > LeaseStore.VALUE_BYTES_MAX) {
            throw new IllegalArgumentException("a value of " + bytes + " bytes is longer than "
                    + LeaseStore.VALUE_BYTES_MAX + " bytes: store the value elsewhere, and only a reference here");
        }
        if (expectedVersion < 0) {
            throw new IllegalArgumentException(
                    "an expected version of " + expectedVersion + " is below 0: pass 0 if the key must not exist");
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

    /** Checks that a batch has at most {@value LeaseStore#BATCH_MAX} items. */
    public static void requireBatch(int items) {
        if (items > LeaseStore.BATCH_MAX) {
            throw new IllegalArgumentException("a batch of " + items + " items has more than " + LeaseStore.BATCH_MAX
                    + ": send the rest in another batch");
        }
    }

    /**
     * Checks the size of a batch of writes or deletes, and that no two of its keys are in the same {@link #directory}.
     */
    public static void requireBatchOfWrites(List<String> keys) {
        requireBatch(keys.size());
        Set<String> directories = new HashSet<>();
        for (String key : keys) {
            if (!directories.add(directory(key))) {
                throw new IllegalArgumentException("2 keys of a batch begin with '" + directory(key)
                        + "': they might get the same version; write the second in another batch");
            }
        }
    }

    /**
     * Returns the directory of a key, which is the key up to and including its last slash, or the empty string if the
     * key has no slash.
     */
    public static String directory(String key) {
        return key.substring(0, key.lastIndexOf('/') + 1);
    }

    /**
     * Sends a separate request for each item, without waiting between the requests. The returned stage completes with
     * all answers in the order of the items, and fails if any request fails.
     */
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
