package io.mandate.server.meter;

import org.jspecify.annotations.Nullable;

/**
 * Quotes and truncates untrusted text, such as an error message or a client's input, for a {@code key=value} log line,
 * so that the text can neither forge a field nor fill the disk.
 */
public final class Quoted {
    private static final int CHARS_MAX = 1000;

    private Quoted() {}

    /** In double quotes, with escapes for quotes, backslashes and all but printable ASCII; a long text is cut. */
    public static String of(@Nullable Object value) {
        String text = String.valueOf(value);
        StringBuilder quoted = new StringBuilder("\"");
        text.chars().limit(CHARS_MAX).forEach(c -> {
            if (c < ' ' || c > '~') {
                quoted.append(String.format("\\u%04x", c));
            } else {
                quoted.append(c == '"' || c == '\\' ? "\\" : "").append((char) c);
            }
        });
        return quoted.append(text.length() > CHARS_MAX ? "...\"" : "\"").toString();
    }
}
