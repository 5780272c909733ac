package io.mandate.election.internal.elections.queue;

import io.mandate.election.store.Entry;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognises the candidates of an election among all keys that begin with its name.
 *
 * <p>The key of a candidate is {@code <election>/<lease in hexadecimal>}, as etcd's concurrency package writes it. This
 * library appends a hyphen and more. The key has no further slash, so it does not belong to an election with a longer
 * name. It is on a lease: a key without one, such as another program's record, would lead for ever.
 *
 * <p>Each member of a workload reserves its name through an election too. The name of that election ends with
 * {@value #MEMBER_END}, and the lease follows without a slash, so that one list has the keys of all members.
 */
public final class CandidateKeys {
    /** The last character of the name of a member's election. No other election's name ends with it. */
    public static final String MEMBER_END = ":";

    /**
     * Matches the part of a candidate's key after the prefix. It allows a minus sign, because etcd's Go client prints a
     * negative lease id with one.
     */
    private static final Pattern CANDIDATE = Pattern.compile("-?[0-9a-f]{1,16}(-[^/:]*)?");

    private static final Pattern MARK = Pattern.compile("-x([0-9a-f]{16})(?:-[^/:]*)?$");

    private CandidateKeys() {}

    /**
     * Returns the segment of a key that carries a process mark of 16 hexadecimal digits; empty if the mark is empty.
     */
    public static String marked(String processMark) {
        return processMark.isEmpty() ? "" : "-x" + processMark;
    }

    /** The mark in the key of a candidate; empty if it has none. */
    public static String processMark(String key) {
        Matcher found = MARK.matcher(key);
        return found.find() ? found.group(1) : "";
    }

    /** The prefix of the keys of all candidates. Other keys may have it too. */
    public static String prefix(String election) {
        return election.endsWith(MEMBER_END) ? election : election + "/";
    }

    /** Whether this key has the form of a candidate's key. */
    public static boolean canBeCandidate(String election, String key) {
        String prefix = prefix(election);
        return key.startsWith(prefix)
                && CANDIDATE.matcher(key).region(prefix.length(), key.length()).matches();
    }

    /** Whether this is the key of a candidate of the election. */
    public static boolean isCandidate(String election, Entry entry) {
        return entry.leaseId() != 0 && canBeCandidate(election, entry.key());
    }

    /** The candidates of the election among these entries, in their order. */
    public static List<Entry> among(String election, List<Entry> entries) {
        return entries.stream().filter(entry -> isCandidate(election, entry)).toList();
    }
}
