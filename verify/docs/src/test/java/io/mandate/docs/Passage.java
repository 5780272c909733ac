package io.mandate.docs;

import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A piece of a file.
 *
 * @param line the one on which the text begins, from 1
 */
record Passage(String file, int line, String text) {
    /** The matches of a pattern, each with its own line. */
    Stream<Passage> find(Pattern pattern) {
        return pattern.matcher(text).results().map(match -> {
            long before =
                    text.chars().limit(match.start()).filter(c -> c == '\n').count();
            return new Passage(file, line + (int) before, match.group());
        });
    }

    String fault(String what) {
        return file + ":" + line + ": " + what;
    }
}
