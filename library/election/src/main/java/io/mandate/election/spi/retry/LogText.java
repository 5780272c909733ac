package io.mandate.election.spi.retry;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Names and causes for log lines of the form {@code event key=value}, so that no text adds a field or a line.
 * Thread-safe.
 */
public final class LogText {
    private LogText() {}

    /** For {@code key={}}: the text itself if it is one plain word, otherwise {@link #escaped} and in quotes. */
    public static String word(@Nullable Object value) {
        String text = String.valueOf(value);
        String escaped = escaped(text);
        boolean isPlain = !text.isEmpty()
                && escaped.equals(text)
                && text.chars().noneMatch(letter -> letter == '=' || Character.isSpaceChar(letter));
        return isPlain ? text : '"' + escaped + '"';
    }

    /** For {@code key="{}"}: with the escapes of JSON for quotes, backslashes, and what breaks or turns a line. */
    public static String escaped(@Nullable Object value) {
        String text = String.valueOf(value);
        StringBuilder escaped = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char letter = text.charAt(i);
            switch (letter) {
                case '"', '\\' -> escaped.append('\\').append(letter);
                case '\n' -> escaped.append("\\n");
                case '\r' -> escaped.append("\\r");
                case '\t' -> escaped.append("\\t");
                default -> {
                    if (isUnseen(letter)) {
                        escaped.append("\\u").append(HexFormat.of().toHexDigits(letter));
                    } else {
                        escaped.append(letter);
                    }
                }
            }
        }
        return escaped.toString();
    }

    private static boolean isUnseen(char letter) {
        int type = Character.getType(letter);
        return type == Character.CONTROL
                || type == Character.FORMAT
                || type == Character.LINE_SEPARATOR
                || type == Character.PARAGRAPH_SEPARATOR;
    }
}
