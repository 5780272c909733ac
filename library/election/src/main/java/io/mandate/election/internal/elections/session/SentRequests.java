package io.mandate.election.internal.elections.session;

import io.mandate.election.internal.time.Moment;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The send times of a {@link Session}'s unanswered lease requests, by attempt number. They are needed because a lease's
 * deadline counts from when the answered request was sent. Immutable.
 *
 * @param sentByAttempt the send times of at most {@value #REMEMBERED_MAX} attempts
 */
record SentRequests(Map<Long, Moment> sentByAttempt) {
    static final SentRequests NONE = new SentRequests(Map.of());

    /** How many attempts are remembered. This covers the requests that are sent within one TTL. */
    private static final int REMEMBERED_MAX = 8;

    SentRequests {
        sentByAttempt = Map.copyOf(sentByAttempt);
    }

    Optional<Moment> sent(long attempt) {
        return Optional.ofNullable(sentByAttempt.get(attempt));
    }

    SentRequests with(long attempt, Moment sent) {
        Map<Long, Moment> next = new TreeMap<>(sentByAttempt);
        next.put(attempt, sent);
        next.remove(attempt - REMEMBERED_MAX);
        return new SentRequests(next);
    }

    SentRequests without(long attempt) {
        Map<Long, Moment> next = new TreeMap<>(sentByAttempt);
        next.remove(attempt);
        return new SentRequests(next);
    }

    /** Returns a copy without this attempt and all earlier attempts. */
    SentRequests after(long attempt) {
        return new SentRequests(new TreeMap<>(sentByAttempt).tailMap(attempt, false));
    }
}
