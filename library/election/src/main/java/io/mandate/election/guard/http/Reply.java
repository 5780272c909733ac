package io.mandate.election.guard.http;

import org.jspecify.annotations.Nullable;

/**
 * The outcome of one HTTP request to an object store, reduced to the cases that an {@link ObjectOperation}
 * distinguishes.
 */
sealed interface Reply {
    <R> R handle(Handler<R> handler);

    /** The object was read. */
    record Found(Version version) implements Reply {
        @Override
        public <R> R handle(Handler<R> handler) {
            return handler.found(version);
        }
    }

    /** The server has returned a {@link Part} of the object, such as its tags, or has refused to return it. */
    record PartRead(Attributes part) implements Reply {
        @Override
        public <R> R handle(Handler<R> handler) {
            return handler.partRead(part);
        }
    }

    /** There is no such object. */
    record Missing() implements Reply {
        @Override
        public <R> R handle(Handler<R> handler) {
            return handler.missing();
        }
    }

    /**
     * The write succeeded.
     *
     * @param etag the ETag of the new version; null if the response had no strong ETag
     */
    record Stored(@Nullable String etag) implements Reply {
        @Override
        public <R> R handle(Handler<R> handler) {
            return handler.stored(etag);
        }
    }

    /** The write's condition did not hold, or another write was under way. */
    record ConditionFailed(int status) implements Reply {
        @Override
        public <R> R handle(Handler<R> handler) {
            return handler.conditionFailed(status);
        }
    }

    /**
     * The request failed in a way that a retry would not fix, or the response is unusable. This request wrote nothing.
     */
    record Refused(RuntimeException problem) implements Reply {
        @Override
        public <R> R handle(Handler<R> handler) {
            return handler.refused(problem);
        }
    }

    /**
     * There was no answer, or one that does not say whether the request took effect.
     *
     * @param maybeApplied whether a write may have taken effect, or may yet
     */
    record Lost(String why, @Nullable Throwable cause, boolean maybeApplied) implements Reply {
        @Override
        public <R> R handle(Handler<R> handler) {
            return handler.lost(this);
        }
    }

    /** A visitor with one method for each kind of reply. */
    interface Handler<R> {
        R found(Version version);

        R partRead(Attributes part);

        R missing();

        R stored(@Nullable String etag);

        R conditionFailed(int status);

        R refused(RuntimeException problem);

        R lost(Lost lost);
    }
}
