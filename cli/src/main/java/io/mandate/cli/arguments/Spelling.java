package io.mandate.cli.arguments;

import java.util.Collection;
import java.util.List;
import java.util.Locale;

/** Finds what a mistyped word was meant to be. picocli would list every option with the same first two letters. */
public final class Spelling {
    private static final int SUGGESTIONS_MAX = 3;
    private static final int EDITS_MAX = 2;

    private Spelling() {}

    /** Returns a suffix for a message, such as {@code "; did you mean 'get'?"}; empty if no known word is similar. */
    public static String hint(String typed, Collection<String> known) {
        String word = bare(typed);
        for (int edits = 0; edits <= Math.min(EDITS_MAX, (word.length() + 1) / 3); edits++) {
            int most = edits;
            List<String> near = known.stream()
                    .filter(name -> isWithin(most, word, bare(name)) || (most > 0 && startAlike(word, bare(name))))
                    .sorted()
                    .limit(SUGGESTIONS_MAX)
                    .toList();
            if (!near.isEmpty()) {
                return "; did you mean '" + String.join("' or '", near) + "'?";
            }
        }
        return "";
    }

    private static String bare(String word) {
        return word.replaceFirst("^-+", "").toLowerCase(Locale.ROOT);
    }

    private static boolean startAlike(String one, String other) {
        return Math.min(one.length(), other.length()) >= 3 && (one.startsWith(other) || other.startsWith(one));
    }

    /**
     * Whether at most {@code edits} edits turn one word into the other. An edit adds, removes or replaces a letter, or
     * swaps two neighbours (Damerau, 1964).
     */
    private static boolean isWithin(int edits, String one, String other) {
        if (one.isEmpty() || other.isEmpty() || edits < 0) {
            return one.length() + other.length() <= edits;
        }
        if (one.charAt(0) == other.charAt(0)) {
            return isWithin(edits, one.substring(1), other.substring(1));
        }
        boolean swapped = one.indexOf(other.charAt(0)) == 1 && other.indexOf(one.charAt(0)) == 1;
        return isWithin(edits - 1, one.substring(1), other)
                || isWithin(edits - 1, one, other.substring(1))
                || isWithin(edits - 1, one.substring(1), other.substring(1))
                || (swapped && isWithin(edits - 1, one.substring(2), other.substring(2)));
    }
}
