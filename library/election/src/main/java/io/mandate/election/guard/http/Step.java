package io.mandate.election.guard.http;

/** What an {@link ObjectOperation} asks its caller to do next: send a request, or return the result. */
sealed interface Step<R> {
    /** Send this request after the pause. */
    record Send<R>(ObjectRequest request, long pauseNanos) implements Step<R> {}

    /** The operation has finished with this result. */
    record Done<R>(R result) implements Step<R> {}
}
