package io.mandate.server.raft;

import java.util.regex.Pattern;

/** Parses and validates the number by which a client selects a Raft group. */
public final class GroupNumber {
    private static final Pattern FORM = Pattern.compile("0|[1-9][0-9]?");

    private GroupNumber() {}

    /**
     * Parses a group's number.
     *
     * @param groups the number of groups of the store
     * @throws IllegalArgumentException if there is no such group; the message names those that exist
     */
    public static int parse(String text, int groups) {
        if (!FORM.matcher(text).matches() || Integer.parseInt(text) >= groups) {
            throw new IllegalArgumentException(
                    "there is no group '" + text + "': this store has the groups 0 to " + (groups - 1));
        }
        return Integer.parseInt(text);
    }
}
