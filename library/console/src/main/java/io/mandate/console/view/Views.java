package io.mandate.console.view;

import java.util.Optional;

/**
 * The size limits that all console views share, and the methods that apply them to requests and displayed values.
 *
 * @apiNote For integrations.
 */
public final class Views {
    /** The maximum number of rows in a table. Users reach further rows with a filter. */
    public static final int ROWS_MAX = 200;

    /** The maximum length of a prefix or name in a request. */
    public static final int NAME_CHARS_MAX = 1_024;

    /** Keys and values are truncated to this length for display. */
    private static final int TEXT_BYTES_MAX = 300;

    private Views() {}

    /** Returns a key or value as text for the page, truncated if it is long. */
    public static String shortened(byte[] bytes) {
        return ShownText.of(bytes, TEXT_BYTES_MAX);
    }

    /** Why a request is refused; empty if it is within the limits. */
    public static Optional<String> refusalOf(Query request) {
        return Math.max(request.prefix().length(), request.name().length()) > NAME_CHARS_MAX
                ? Optional.of("a prefix or name may have " + NAME_CHARS_MAX + " characters: shorten it")
                : Optional.empty();
    }
}
