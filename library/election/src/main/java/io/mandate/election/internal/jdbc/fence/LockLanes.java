package io.mandate.election.internal.jdbc.fence;

import io.mandate.election.guard.Guard;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The names of a lock's fence rows. A row stays locked until its transaction ends, so each open transaction of a holder
 * has a row of its own, and the next holder must end the transactions on all of them.
 */
public final class LockLanes {
    private static final String FIRST = "with-lock/";
    private static final Pattern INNER = Pattern.compile("^with-lock-\\d+/");
    private static final int PREFIX_CHARS_MAX = 16;

    /** How many transactions within another one the next holder ends on MySQL, where each takes a look. */
    private static final int INNER_LANES = 4;

    private LockLanes() {}

    public static String resourceOf(String lock, int lane) {
        boolean fits = PREFIX_CHARS_MAX + lock.length() <= Guard.NAME_CHARS_MAX && lock.equals(lock.strip());
        return prefixOf(lane) + (fits ? lock : "#" + HexFormat.of().formatHex(Eviction.hash(lock)));
    }

    private static String prefixOf(int lane) {
        return lane == 0 ? FIRST : "with-lock-" + lane + "/";
    }

    /** Returns the first lane of an inner one, and any other resource as it is. */
    public static String firstOf(String resource) {
        return INNER.matcher(resource).replaceFirst(FIRST);
    }

    /** Returns the inner lanes of a first one; empty for any other resource. */
    public static List<String> innerOf(String resource) {
        return IntStream.rangeClosed(1, resource.startsWith(FIRST) ? INNER_LANES : 0)
                .mapToObj(lane -> prefixOf(lane) + resource.substring(FIRST.length()))
                .toList();
    }
}
