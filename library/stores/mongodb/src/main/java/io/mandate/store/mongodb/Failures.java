package io.mandate.store.mongodb;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.MongoNotPrimaryException;
import com.mongodb.MongoSecurityException;
import com.mongodb.MongoSocketException;
import com.mongodb.MongoTimeoutException;
import io.mandate.election.guard.GuardException;
import io.mandate.election.spi.retry.Causes;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Classifies the MongoDB driver's exceptions, for example as transient or as proof of a rollback, and describes them
 * with a remedy. The codes come from the server's {@code error_codes.yml}.
 */
final class Failures {
    static final int ILLEGAL_OPERATION = 20;
    static final int NAMESPACE_EXISTS = 48;
    static final int INVALID_OPTIONS = 72;
    static final int WRITE_CONFLICT = 112;
    static final int DOCUMENT_NOT_VALID = 121;
    static final int NOT_ON_VIEW = 166;
    static final int NO_SUCH_TRANSACTION = 251;
    static final int NOT_IN_TRANSACTION = 263;
    static final int DUPLICATE_KEY = 11_000;
    static final int SHARD_KEY_NOT_IN_FILTER = 31_025;

    private static final int LOCK_TIMEOUT = 24;
    private static final int UNAUTHORIZED = 13;

    /** The operation was interrupted, for example by {@code killSessions}. */
    private static final int INTERRUPTED = 11_601;

    /**
     * The error codes with which the server rejects a document. The four numbers mean a bad value, a field that begins
     * with $, a changed _id, and a document that is too large.
     */
    private static final Set<Integer> REFUSED_DOCUMENT = Set.of(
            2,
            52,
            66,
            10_334,
            ILLEGAL_OPERATION,
            UniqueIds.SHARD_KEY_NOT_FOUND,
            INVALID_OPTIONS,
            DOCUMENT_NOT_VALID,
            NOT_ON_VIEW,
            DUPLICATE_KEY,
            SHARD_KEY_NOT_IN_FILTER);

    /** Matches the driver's messages for a standalone server and for a replica set that was never initiated. */
    private static final Pattern NO_REPLICA_SET =
            Pattern.compile("only allowed on a replica set member|servers=\\[\\{[^{}]*type=REPLICA_SET_GHOST[^{}]*}]");

    private static final int CAUSES_MAX = 16;

    private Failures() {}

    /**
     * Whether the server has refused the login or its rights, so that another login could help. A dropped user loses
     * its rights even on open connections.
     */
    static boolean isRefusedLogin(Throwable failure) {
        return causes(failure).anyMatch(cause -> cause instanceof MongoSecurityException || has(cause, UNAUTHORIZED));
    }

    /**
     * Whether a transaction that failed before its commit may succeed if it runs again. The causes are searched too,
     * because a framework may wrap the driver's exception.
     */
    static boolean isTransient(Throwable failure) {
        return !(failure instanceof GuardException)
                && causes(failure)
                        .anyMatch(cause -> has(cause, INTERRUPTED)
                                || (cause instanceof MongoException labelled
                                        && labelled.hasErrorLabel(MongoException.TRANSIENT_TRANSACTION_ERROR_LABEL)));
    }

    /** Whether the failure is a conflict with another writer, for which MongoDB fails a transaction at once. */
    static boolean isContention(Throwable failure) {
        return causes(failure).anyMatch(cause -> has(cause, WRITE_CONFLICT) || has(cause, LOCK_TIMEOUT));
    }

    /**
     * Whether a failed commit was certainly rolled back. Only the server's own response counts, because the driver also
     * puts its error labels on lost connections.
     */
    static boolean provesRollback(RuntimeException ofCommit) {
        return ofCommit instanceof MongoCommandException answer
                && answer.hasErrorLabel(MongoException.TRANSIENT_TRANSACTION_ERROR_LABEL)
                && !answer.hasErrorLabel(MongoException.UNKNOWN_TRANSACTION_COMMIT_RESULT_LABEL)
                && !answer.getResponse().containsKey("writeConcernError");
    }

    /**
     * Whether the server has rejected the document, so that the write had no effect. Other errors, such as an
     * interruption, may come from a retry whose first attempt took effect.
     */
    static boolean isRefusedDocument(MongoException ofWrite) {
        return REFUSED_DOCUMENT.contains(ofWrite.getCode());
    }

    static boolean has(Throwable failure, int code) {
        return failure instanceof MongoException coded && coded.getCode() == code;
    }

    private static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(CAUSES_MAX);
    }

    /** Why a request has failed, and what to do. */
    static String reason(Throwable failure, String database, Duration timeout) {
        if (causes(failure).anyMatch(MongoSecurityException.class::isInstance)) {
            return "the login was refused; correct the user, the password and authSource";
        }
        if (has(failure, UNAUTHORIZED)) {
            return "it is not authorized; log in as a user with the role readWrite on " + database;
        }
        String said = failure instanceof MongoCommandException answer
                ? answer.getErrorMessage() + " (" + answer.getErrorCodeName() + ")"
                : Causes.describe(failure);
        if (causes(failure)
                .anyMatch(
                        cause -> NO_REPLICA_SET.matcher(Causes.describe(cause)).find())) {
            return "the server is no member of a working replica set; start it with --replSet, and run rs.initiate()";
        }
        return switch (failure) {
            case TimeoutException _, MongoTimeoutException _ ->
                "no answer within " + timeout.toMillis() + " ms; see whether there is a primary that this host"
                        + " reaches, most members work, and replicaSet is the set's name"
                        + (failure instanceof MongoException ? " (" + said + ")" : "");
            case MongoNotPrimaryException _ ->
                said + "; if it lasts, name the replicaSet in the address, without directConnection";
            case MongoSocketException _ -> said + "; see whether the server runs, and both use TLS or neither";
            default -> said;
        };
    }
}
