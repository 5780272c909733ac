package io.mandate.election.internal.elections.candidacy;

import io.mandate.election.internal.elections.queue.CandidateKeys;
import java.util.OptionalInt;

/**
 * The settings of the {@link Candidacy} state machine, from which it also builds the candidate's keys in the store.
 *
 * @param election the election's name; its keys begin with it and a slash
 * @param candidacyId distinguishes the candidates of one process and lease; never used again in this process
 * @param priority 0 to {@value #PRIORITY_MAX}: a leader hands over to a waiting candidate with a higher priority
 * @param essentialWeight the part of the weight that takes precedence over the priority (see {@link Ranking}); empty
 *     for the whole weight
 * @param pollNanos how often to poll without a notification: the longest delay after a lost notification
 * @param processMark identifies this process in its keys, so that after a crash the next process on this host can
 *     revoke their lease; empty for none
 */
public record CandidacyOptions(
        String election,
        long candidacyId,
        int priority,
        OptionalInt essentialWeight,
        long pollNanos,
        String processMark) {
    /** The highest priority. */
    public static final int PRIORITY_MAX = 100;

    /** The largest weight. */
    public static final int WEIGHT_MAX = 1_000_000;

    /**
     * Returns the key of one queue entry. It consists of the lease id, the candidacy id, the entry's number, the
     * process mark and the rank.
     */
    String key(long leaseId, long entry, Rank rank) {
        return own(leaseId) + Long.toHexString(entry) + CandidateKeys.marked(processMark) + rank.suffix();
    }

    /** The prefix of all keys of this candidate on this lease. */
    String own(long leaseId) {
        return CandidateKeys.prefix(election) + Long.toHexString(leaseId) + "-" + Long.toHexString(candidacyId) + "-";
    }
}
