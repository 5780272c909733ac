package io.mandate.election.internal.elections.queue;

import io.mandate.election.store.Entry;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The format of the store keys of {@code TimedLocks}, which expire at a wall-clock time instead of using a lease. Such
 * a lock is named {@code KIND/NAME}. The value of its key has three tab-separated fields: the expiry time, the holder's
 * host and an id of the acquisition.
 */
public final class TimedKeys {
    /**
     * The form of a lock's kind. The ending "lock" keeps the terms of timed locks apart from the terms of elections and
     * partitions.
     */
    public static final Pattern KIND = Pattern.compile("[a-z][a-z0-9-]{0,27}lock");

    /**
     * The suffix that is appended to a lock's value when its holder has finished. The expiry time is final from then
     * on.
     */
    public static final String RELEASED = "\treleased";

    private static final Pattern KEY = Pattern.compile("(" + KIND + ")/((?:[^/%]|%\\p{XDigit}{2})++)/lock");

    private TimedKeys() {}

    /** Returns the key of a lock. It has a directory of its own, because some stores write a directory as a whole. */
    public static String key(String lock) {
        return prefix(lock) + "/lock";
    }

    /** Whether timed locks can have this name, or names below it. */
    public static boolean canBeWithin(String name) {
        return KIND.matcher(name.split("/", 2)[0]).matches();
    }

    /** Returns what the keys of the timed locks with this name, or below it, begin with. */
    public static String prefix(String name) {
        String[] parts = name.split("/", 2);
        return parts[0] + "/" + (parts.length < 2 ? "" : URLEncoder.encode(parts[1], StandardCharsets.UTF_8));
    }

    /** Returns the name of the lock that has this key; empty for any other key. */
    public static Optional<String> lockOf(String key) {
        Matcher parts = KEY.matcher(key);
        return parts.matches()
                ? Optional.of(parts.group(1) + "/" + URLDecoder.decode(parts.group(2), StandardCharsets.UTF_8))
                : Optional.empty();
    }

    /** Returns when a lock expires; empty if the entry holds no lock. */
    public static Optional<Instant> endOf(Entry entry) {
        try {
            return Optional.of(Instant.parse(entry.value().split("\t", 2)[0]));
        } catch (DateTimeParseException foreign) {
            return Optional.empty();
        }
    }

    /** Whether the entry holds a lock that has not expired. */
    public static boolean isHeld(Entry entry, Instant now) {
        return endOf(entry).filter(now::isBefore).isPresent();
    }
}
