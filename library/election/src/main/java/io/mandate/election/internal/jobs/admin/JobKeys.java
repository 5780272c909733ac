package io.mandate.election.internal.jobs.admin;

import io.mandate.election.internal.elections.history.TermHistory;
import io.mandate.election.spi.retry.LogText;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The three keys of a scheduled job in the store: its last claimed {@link #slot}, its status {@link #record}, and an
 * empty {@link #listing} key. The last two are below the election's history prefix, so the permissions for the election
 * cover them.
 *
 * <p>The listing keys serve as an index of the jobs, because some stores cannot list recursively, and would rewrite all
 * records together if they shared a directory. An operator's change also rewrites the listing key, so a candidate needs
 * to watch only the listing keys.
 *
 * @param election the application's election, even if the job is spread and so has an election of its own
 * @param name empty for the only schedule of an election
 */
public record JobKeys(String election, String name) {
    public static final int NAME_BYTES_MAX = 128;

    private static final String SPREAD = "/jobs/";
    private static final Pattern RECORD = Pattern.compile(TermHistory.PREFIX + "(.+)/job/=([^/]*)/state");
    private static final Pattern LISTING = Pattern.compile(TermHistory.PREFIX + "(.+)/jobs/=([^/]*)");

    public JobKeys {
        int bytes = name.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > NAME_BYTES_MAX) {
            throw new IllegalArgumentException("the name of a schedule '" + name + "' has " + bytes
                    + " bytes of UTF-8, more than " + NAME_BYTES_MAX + ": choose a shorter one");
        }
        if (name.indexOf('/') >= 0 || name.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException("the name of a schedule '" + name
                    + "' contains a slash or a control character: it is a part of a key, choose another one");
        }
    }

    /** The job whose {@link #record} has this key; empty for any other key. */
    public static Optional<JobKeys> ofRecord(String key) {
        return of(RECORD.matcher(key));
    }

    /** The job whose {@link #listing} has this key; empty for any other key. */
    public static Optional<JobKeys> ofListing(String key) {
        return of(LISTING.matcher(key));
    }

    private static Optional<JobKeys> of(Matcher key) {
        try {
            return key.matches() ? Optional.of(new JobKeys(key.group(1), key.group(2))) : Optional.empty();
        } catch (IllegalArgumentException noName) {
            return Optional.empty();
        }
    }

    /**
     * The key of the last claimed slot. Named schedules use another prefix, because an election's name may contain
     * slashes and could otherwise be confused with a schedule's name plus an election's name.
     */
    public String slot() {
        return name.isEmpty() ? "mandate/schedule/" + election : "mandate/schedules/" + name + "/" + election;
    }

    /** The key of the job's record. It has a directory of its own, because some stores write a directory as a whole. */
    public String record() {
        return TermHistory.PREFIX + election + "/job/=" + name + "/state";
    }

    /** The election that the job has to itself if it is spread. */
    public String spreadElection() {
        return election + SPREAD + name;
    }

    /** Returns the name of the election that an instance joins if it runs the job with this partition count. */
    public String membersElection(int count) {
        return spreadElection() + "~of" + count;
    }

    /** Whether this is the election of a spread job with this name, whatever the application's election is called. */
    public static boolean isSpread(String election, String job) {
        return election.endsWith(SPREAD + job);
    }

    /** Strips the job's suffix from the name of a spread job's election. Returns any other name unchanged. */
    public static String withoutSpreading(String election, String job) {
        return isSpread(election, job) ? election.substring(0, election.length() - (SPREAD + job).length()) : election;
    }

    /** An empty key that lists the job. It is written again to tell the candidates of a change. */
    public String listing() {
        return listings(election) + name;
    }

    /** The prefix of the listings of all jobs of an election. The equals sign lets a name be empty. */
    public static String listings(String election) {
        return TermHistory.PREFIX + election + "/jobs/=";
    }

    /** Returns the job's name from a key below the listings' prefix; empty if the key is not a listing. */
    public static Optional<String> nameOfListing(String election, String key) {
        return Optional.of(key.substring(listings(election).length())).filter(name -> name.indexOf('/') < 0);
    }

    /** Returns the {@code key=value} fields that name the job in log lines. */
    public String logFields() {
        return "election=" + LogText.word(election) + (name.isEmpty() ? "" : " schedule=" + LogText.word(name));
    }
}
