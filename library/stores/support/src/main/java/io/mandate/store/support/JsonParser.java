package io.mandate.store.support;

import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses JSON text (RFC 8259) into a {@link Json} value. */
final class JsonParser {
    /** The limit of nesting, which is ample because Kubernetes objects have about ten levels. */
    private static final int DEPTH_MAX = 100;

    private static final Pattern NUMBER_OR_LITERAL =
            Pattern.compile("-?(0|[1-9][0-9]*)(\\.[0-9]+)?([eE][+-]?[0-9]+)?|true|false|null");

    private static final String ESCAPES = "\"\\/bfnrt";
    private static final String ESCAPED = "\"\\/\b\f\n\r\t";

    private final String text;
    private int at;
    private int depth;

    private JsonParser(String text) {
        this.text = text;
    }

    /**
     * Parses a complete JSON document.
     *
     * @throws IllegalArgumentException if the text is not JSON; the message gives the position
     */
    static Json parse(String text) {
        JsonParser parser = new JsonParser(text);
        Json value = parser.value();
        parser.skipWhitespace();
        if (parser.at < text.length()) {
            throw parser.unexpected();
        }
        return value;
    }

    private IllegalArgumentException unexpected() {
        return new IllegalArgumentException(
                at < text.length() ? "unexpected '" + text.charAt(at) + "' at character " + at : "it ends too early");
    }

    private void skipWhitespace() {
        while (at < text.length() && " \t\r\n".indexOf(text.charAt(at)) >= 0) {
            at++;
        }
    }

    private boolean skip(char wanted) {
        skipWhitespace();
        boolean found = at < text.length() && text.charAt(at) == wanted;
        if (found) {
            at++;
        }
        return found;
    }

    private void expect(char wanted) {
        if (!skip(wanted)) {
            throw unexpected();
        }
    }

    private Json value() {
        Map<String, Json> members = new HashMap<>();
        if (skip('{')) {
            parts('}', () -> {
                expect('"');
                String name = string();
                expect(':');
                members.put(name, value());
            });
            return Json.ofObject(members);
        }
        if (skip('[')) {
            parts(']', () -> members.put(String.valueOf(members.size()), value()));
            return Json.ofArray(members);
        }
        return skip('"') ? Json.ofText(string()) : numberOrLiteral();
    }

    /** Parses the comma-separated members of an object or elements of an array, and then the closing bracket. */
    private void parts(char end, Runnable part) {
        if (++depth > DEPTH_MAX) {
            throw new IllegalArgumentException("it has more than " + DEPTH_MAX + " levels");
        }
        if (!skip(end)) {
            do {
                part.run();
            } while (skip(','));
            expect(end);
        }
        depth--;
    }

    private Json numberOrLiteral() {
        Matcher word = NUMBER_OR_LITERAL.matcher(text).region(at, text.length());
        if (!word.lookingAt()) {
            throw unexpected();
        }
        at = word.end();
        return word.group().equals("null") ? Json.ABSENT : Json.ofNumberOrBoolean(word.group());
    }

    /** Parses what follows the opening quotation mark. */
    private String string() {
        StringBuilder value = new StringBuilder();
        while (at < text.length() && text.charAt(at) >= ' ') {
            char next = text.charAt(at++);
            if (next == '"') {
                return value.toString();
            }
            value.append(next == '\\' ? escaped() : next);
        }
        throw unexpected();
    }

    private char escaped() {
        int kind = at < text.length() ? ESCAPES.indexOf(text.charAt(at)) : -1;
        if (kind >= 0) {
            at++;
            return ESCAPED.charAt(kind);
        }
        if (!text.startsWith("u", at)) {
            throw unexpected();
        }
        int begin = at + 1;
        at = Math.min(begin + 4, text.length());
        try {
            return (char) HexFormat.fromHexDigits(text, begin, begin + 4);
        } catch (IllegalArgumentException | IndexOutOfBoundsException noDigits) {
            throw unexpected();
        }
    }
}
