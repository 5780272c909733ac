package io.mandate.election.guard.http;

import org.jspecify.annotations.Nullable;

/**
 * The outcome of one HTTP request to an object store, reduced to the cases that an {@link ObjectOperation}
 * distinguishes.
 */
sealed interface Reply {
    /** The object was read. */
    record Found(Version version) implements Reply {}

    /** The server has returned a {@link Part} of the object, such as its tags, or has refused to return it. */
    record PartRead(Attributes part) implements Reply {}

    /** There is no such object. */
    record Missing() implements Reply {}

    /**
     * The write succeeded.
     *
     * @param etag the ETag of the new version; null if the response had no strong ETag
     */
    record Stored(@Nullable String etag) implements Reply {}

    /** The write's condition did not hold, or another write was under way. */
    record ConditionFailed(int status) implements Reply {}

    /**
     * The request failed in a way that a retry would not fix, or the response is unusable. This request wrote nothing.
     */
    record Refused(RuntimeException problem) implements Reply {}

    /**
     * There was no answer, or one that does not say whether the request took effect.
     *
     * @param maybeApplied whether a write may have taken effect, or may yet
     */
    record Lost(String why, @Nullable Throwable cause, boolean maybeApplied) implements Reply {}
}
