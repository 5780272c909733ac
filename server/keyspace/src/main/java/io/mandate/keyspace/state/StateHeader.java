package io.mandate.keyspace.state;

/**
 * The counters of a state.
 *
 * @param appliedIndex the log index of the last applied entry
 * @param appliedTerm the term of that entry
 * @param compactedRevision the revision of the last compaction; -1 if there was none
 * @param grants the number of leases granted so far
 * @param answerStamps the number of answers kept for retries so far
 */
public record StateHeader(
        long appliedIndex, long appliedTerm, long revision, long compactedRevision, long grants, long answerStamps) {}
