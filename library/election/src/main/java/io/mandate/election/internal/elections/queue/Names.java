package io.mandate.election.internal.elections.queue;

import io.mandate.election.store.RequestLimits;
import java.nio.charset.StandardCharsets;

/**
 * The rules for names of elections, locks, workloads and their members. Names become parts of keys, separated by
 * slashes, so two names must neither become the same key nor look the same.
 *
 * <p>All refusals are {@link IllegalArgumentException}s that name the input, the bound and the remedy.
 */
public final class Names {
    /** The length limit of an election's name, in bytes of UTF-8. It leaves room for the rest of a candidate's key. */
    public static final int ELECTION_BYTES_MAX = 256;

    private Names() {}

    /** Checks the name of an election or a lock. */
    public static void requireElection(String name) {
        requireKey("name of an election", name, ELECTION_BYTES_MAX);
        if (name.endsWith(CandidateKeys.MEMBER_END) && !name.contains("/members/")) {
            throw new IllegalArgumentException("the name of an election '" + name + "' ends with '"
                    + CandidateKeys.MEMBER_END + "', which is reserved for a workload's members: choose another name");
        }
    }

    /**
     * Checks a name that may have several parts, separated by slashes: printable text, without an empty part, and
     * without a part that begins or ends with a space.
     *
     * @param what the kind of name, for the exception's message
     */
    public static void requireKey(String what, String name, int bytesMax) {
        requireText(what, name, bytesMax);
        for (String part : name.split("/", -1)) {
            if (part.isEmpty()) {
                throw new IllegalArgumentException("the " + what + " '" + name
                        + "' begins or ends with a slash, or has two in a row: omit it, because keys add their own");
            }
            if (isBlank(part.codePointAt(0)) || isBlank(part.codePointBefore(part.length()))) {
                throw new IllegalArgumentException("the " + what + " '" + name
                        + "' has a space at its beginning or end, or beside a slash: omit it, because it is invisible");
            }
        }
    }

    private static boolean isBlank(int codePoint) {
        return Character.isWhitespace(codePoint) || Character.isSpaceChar(codePoint);
    }

    /**
     * Checks that a name is printable text of at least one byte and at most {@code bytesMax} bytes of UTF-8.
     *
     * @param what the kind of name, for the exception's message
     */
    public static void requireText(String what, String text, int bytesMax) {
        int bytes = text.getBytes(StandardCharsets.UTF_8).length;
        if (bytes == 0 || bytes > bytesMax) {
            throw new IllegalArgumentException("the " + what + " '" + text + "' has " + bytes
                    + " bytes of UTF-8, not between 1 and " + bytesMax + ": choose another one");
        }
        if (text.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException("the " + what
                    + " contains a control character: it appears in keys and log lines, choose printable text");
        }
        RequestLimits.requireWholeCharacters(what, text, text);
    }
}
