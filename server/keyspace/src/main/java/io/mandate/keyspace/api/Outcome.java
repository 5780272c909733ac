package io.mandate.keyspace.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The outcome of a command or a read. A refusal is an outcome too, and changes nothing. */
public sealed interface Outcome {

    /** The store's revision after the command, or at the read. */
    long revision();

    /** The command or read was refused, and changed nothing. */
    record Refused(long revision, Reason reason) implements Outcome {

        /** The reason; the etcd API has the error text of each. */
        public enum Reason {
            KEY_NOT_FOUND,
            LEASE_NOT_FOUND,
            LEASE_EXISTS,
            REVISION_COMPACTED,
            REVISION_IN_FUTURE,
            NO_SPACE,
            CORRUPT,
            /**
             * The answer of this request id was forgotten, so it is unknown whether the request was applied before. It
             * was not applied now.
             */
            REQUEST_FORGOTTEN,
            /**
             * A lease expiry or checkpoint was proposed in another Raft term, or a checkpoint is not newer than the
             * last one.
             */
            STALE_TERM,
            /** Users or roles have changed since the request's permissions were checked. */
            STALE_AUTH,
            NO_ROOT_USER,
            NO_ROOT_ROLE,
            USER_NAME_EMPTY,
            USER_EXISTS,
            USER_NOT_FOUND,
            ROLE_NAME_EMPTY,
            ROLE_EXISTS,
            ROLE_NOT_FOUND,
            ROLE_NOT_GRANTED,
            PERMISSION_NOT_GIVEN,
            PERMISSION_NOT_GRANTED,
            /** The change would lock out the root user, or grant a permission that covers no key or allows nothing. */
            INVALID_AUTH_CHANGE,
            /** The change would exceed one of the limits in {@link AuthState}. */
            AUTH_LIMIT,
            /** The {@linkplain AnswerSize size} of the answer would be above its bound. */
            ANSWER_TOO_LARGE,
            /**
             * Unlike after any other refusal, the request has been applied, now or before: only its answer is above the
             * bound, and is not given. See {@link AnswerRules#isReplicated}.
             */
            ANSWER_LOST
        }
    }

    /**
     * The outcome of a range.
     *
     * @param count the number of keys in the range, without regard to limit and filters
     * @param more whether the limit excluded any
     */
    record Ranged(long revision, List<KeyValue> keyValues, long count, boolean more) implements Outcome {
        public Ranged {
            keyValues = KeyValueView.immutable(keyValues);
        }
    }

    /** The outcome of a put; {@code previous} is null unless it was requested and exists. */
    record Written(long revision, @Nullable KeyValue previous) implements Outcome {}

    /** The outcome of a delete; {@code previous} is empty unless it was requested. */
    record Deleted(long revision, long count, List<KeyValue> previous) implements Outcome {
        public Deleted {
            previous = KeyValueView.immutable(previous);
        }
    }

    /**
     * The outcome of a transaction.
     *
     * @param succeeded whether the {@code success} branch was executed
     * @param outcomes the outcomes of the branch's operations, in order. Until the transaction's first change, they
     *     have the revision before the transaction
     */
    record Decided(long revision, boolean succeeded, List<Outcome> outcomes) implements Outcome {
        public Decided {
            outcomes = List.copyOf(outcomes);
        }
    }

    /** The outcome of a compaction, a revocation, an expiry, a change of alarms, or the publication of a member. */
    record Done(long revision) implements Outcome {}

    /** The outcome of a lease grant. */
    record Granted(long revision, long leaseId, long ttlMillis) implements Outcome {}

    /** The outcome of a login, from which each node learns of the token. */
    record LoggedIn(long revision, Command.Login login) implements Outcome {}
}
