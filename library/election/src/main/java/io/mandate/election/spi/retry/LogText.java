package io.mandate.election.spi.retry;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Escapes values for log lines of the form {@code event key=value}, so that no value can add a field or a line. This
 * class is thread-safe.
 *
 * @apiNote For integrations.
 */
public final class LogText {
    private LogText() {}

    /**
     * Returns the value as text for a placeholder without quotes, as in {@code key={}}. One plain word is returned
     * unchanged; any other text is {@link #escaped} and put in quotes.
     */
    public static String word(@Nullable Object value) {
        String text = String.valueOf(value);
        String escaped = escaped(text);
        boolean isPlain = !text.isEmpty()
                && escaped.equals(text)
                && text.chars().noneMatch(letter -> letter == '=' || Character.isSpaceChar(letter));
        return isPlain ? text : '"' + escaped + '"';
    }

    /**
     * Returns the value as text for a placeholder within quotes, as in {@code key="{}"}. Quotes, backslashes, line
     * breaks, and control and formatting characters are escaped as in JSON.
     */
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
