package io.mandate.verify.history;

import java.util.Iterator;
import java.util.List;

/** The words of one line of a file. Each method takes the next, or throws {@link IllegalArgumentException}. */
final class Words {
    private static final int QUOTED_CHARS_MAX = 40;

    private final Iterator<String> rest;

    Words(String line) {
        this.rest = List.of(line.split("\\s+", -1)).iterator();
    }

    String oneOf(String... allowed) {
        String expected = "'" + String.join("' or '", allowed) + "'";
        String word = next(expected);
        if (!List.of(allowed).contains(word)) {
            throw new IllegalArgumentException("expected " + expected + ", not " + quoted(word));
        }
        return word;
    }

    long number(String what) {
        return number(what, 0, Long.MAX_VALUE);
    }

    long number(String what, long min, long max) {
        String word = next(what);
        try {
            long number = Long.parseLong(word);
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException noNumber) {
            // Refused as one out of bounds is.
        }
        throw new IllegalArgumentException(
                what + " must be a whole number from " + min + " to " + max + ", not " + quoted(word));
    }

    void requireEnd() {
        if (rest.hasNext()) {
            throw new IllegalArgumentException("the line must end before " + quoted(rest.next()));
        }
    }

    private String next(String what) {
        if (!rest.hasNext()) {
            throw new IllegalArgumentException("the line ends before " + what);
        }
        return rest.next();
    }

    private static String quoted(String word) {
        String shown = word.length() > QUOTED_CHARS_MAX ? word.substring(0, QUOTED_CHARS_MAX) + "..." : word;
        return "'" + shown.replaceAll("\\p{Cntrl}", "?") + "'";
    }
}
