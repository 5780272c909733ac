package io.mandate.election.internal.elections.candidacy;

import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A candidate's priority, weight and hand-over request. They are encoded in the suffix of its key, so that listing the
 * queue shows who should lead. The weight measures how much work the candidate has.
 *
 * <p>The suffix is {@code -n<essential>-w<weight>-p<priority>}, where a weight or priority of 0 is omitted. The
 * {@code -n} is optional. A candidate that requests a hand-over ends its key with {@code -t<priority>-p100}.
 *
 * @param priority 0 to {@value CandidacyOptions#PRIORITY_MAX}
 * @param weight 0 to {@value CandidacyOptions#WEIGHT_MAX}
 * @param essential the part of the weight that counts before the priority; empty if the candidate does not say
 * @param requestsHandOver whether it asks to lead, because it has overdue work that the leader does not run
 */
public record Rank(int priority, int weight, OptionalInt essential, boolean requestsHandOver) {
    private static final Rank NONE = new Rank(0, 0, OptionalInt.empty(), false);
    private static final Pattern SUFFIX =
            Pattern.compile("(?:-n(\\d{1,7}))?(?:-w(\\d{1,7}))?(?:-t(\\d{1,3}))?(?:-p(\\d{1,3}))?$");

    /** Parses the rank in a key. Keys of other programs, which may contain only a lease id, get the lowest rank. */
    public static Rank of(String key) {
        int from = key.lastIndexOf('/') + 1;
        if (key.indexOf("-p", from) < 0 && key.indexOf("-w", from) < 0) {
            return NONE;
        }
        Matcher found = SUFFIX.matcher(key).region(from, key.length());
        if (!found.find()) {
            return NONE;
        }
        boolean requestsHandOver = found.group(3) != null;
        return new Rank(
                number(found.group(requestsHandOver ? 3 : 4), CandidacyOptions.PRIORITY_MAX),
                number(found.group(2), CandidacyOptions.WEIGHT_MAX),
                found.group(1) == null ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(found.group(1))),
                requestsHandOver);
    }

    private static int number(@Nullable String digits, int most) {
        return digits == null ? 0 : Math.min(most, Integer.parseInt(digits));
    }

    String suffix() {
        String ofEssential = essential.isPresent() ? "-n" + essential.getAsInt() : "";
        String ofWeight = weight == 0 ? "" : ofEssential + "-w" + weight;
        if (requestsHandOver) {
            return ofWeight + "-t" + priority + "-p" + CandidacyOptions.PRIORITY_MAX;
        }
        return ofWeight + (priority == 0 ? "" : "-p" + priority);
    }
}
