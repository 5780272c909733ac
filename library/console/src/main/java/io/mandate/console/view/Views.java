package io.mandate.console.view;

import java.util.Optional;

/** The limits of all views. */
public final class Views {
    /** Of a table. People filter for more. */
    public static final int ROWS_MAX = 200;

    /** Of a prefix or a name in a request. */
    public static final int NAME_CHARS_MAX = 1_024;

    /** Of a key or value that is shown. */
    private static final int TEXT_BYTES_MAX = 300;

    private Views() {}

    /** The beginning of a key or value, as the page takes it. */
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
