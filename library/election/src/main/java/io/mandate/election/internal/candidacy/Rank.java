package io.mandate.election.internal.candidacy;

import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What the key of a candidate says about its claim to lead. The key ends with {@code -w} and the weight, unless that is
 * 0; and then with {@code -p} and the priority, unless that is 0. A candidate that asks for a turn has {@code -t}, its
 * priority and {@code -p100} instead, so that a leader of an earlier release hands over too. Before the weight there
 * may be {@code -n} and its essential part, which earlier releases skip.
 *
 * @param priority 0 to {@value CandidacyOptions#PRIORITY_MAX}
 * @param weight 0 to {@value CandidacyOptions#WEIGHT_MAX}
 * @param essential the part of the weight that counts before the priority; empty if the candidate does not say
 * @param turn whether it has overdue work that the leader does not have
 */
public record Rank(int priority, int weight, OptionalInt essential, boolean turn) {
    private static final Rank NONE = new Rank(0, 0, OptionalInt.empty(), false);
    private static final Pattern SUFFIX =
            Pattern.compile("(?:-n(\\d{1,7}))?(?:-w(\\d{1,7}))?(?:-t(\\d{1,3}))?(?:-p(\\d{1,3}))?$");

    /** The rank in a key; the lowest for the keys of other programs, which may name the lease alone. */
    public static Rank of(String key) {
        int from = key.lastIndexOf('/') + 1;
        if (key.indexOf("-p", from) < 0 && key.indexOf("-w", from) < 0) {
            return NONE;
        }
        Matcher found = SUFFIX.matcher(key).region(from, key.length());
        if (!found.find()) {
            return NONE;
        }
        boolean turn = found.group(3) != null;
        return new Rank(
                number(found.group(turn ? 3 : 4), CandidacyOptions.PRIORITY_MAX),
                number(found.group(2), CandidacyOptions.WEIGHT_MAX),
                found.group(1) == null ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(found.group(1))),
                turn);
    }

    private static int number(@Nullable String digits, int most) {
        return digits == null ? 0 : Math.min(most, Integer.parseInt(digits));
    }

    String suffix() {
        String ofEssential = essential.isPresent() ? "-n" + essential.getAsInt() : "";
        String ofWeight = weight == 0 ? "" : ofEssential + "-w" + weight;
        if (turn) {
            return ofWeight + "-t" + priority + "-p" + CandidacyOptions.PRIORITY_MAX;
        }
        return ofWeight + (priority == 0 ? "" : "-p" + priority);
    }
}
