package io.mandate.server.etcd.call;

import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Outcome.Refused.Reason;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.codec.RequestCodec;
import io.mandate.server.raft.Replica;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Submits clients' writes to one group: authorizes each, checks the space quota, and proposes it to Raft. A refused
 * write fails its future with etcd's error. Thread-safe.
 *
 * <p>The request carries the version of the users that authorised it. The keyspace refuses it if the users have changed
 * by the time it is applied, and it is then authorised again (invariant A1 in ARCHITECTURE.md).
 */
public final class Writes {
    /**
     * The most times that a write is proposed. It is repeated only if the users have changed between its authorization
     * and its application, so each retry needs another such change within a round trip.
     */
    private static final int ATTEMPTS_MAX = 10;

    /** The most steps of dropping history that a write waits for, which take up to half a minute. */
    private static final int DROPS_MAX = 3_000;

    private final Replica replica;
    private final Quota quota;

    public Writes(Replica replica, Quota quota) {
        this.replica = replica;
        this.quota = quota;
    }

    /** Submits a write that is dropped if its caller leaves before it is in the log. */
    public CompletableFuture<Outcome> submit(Caller caller, Request request) {
        return write(caller, request, caller::hasLeft);
    }

    /** Submits a write that is worth doing even if its caller leaves, such as one that frees a lock. */
    public CompletableFuture<Outcome> submitDetached(Caller caller, Request request) {
        return write(caller, request, () -> false);
    }

    private CompletableFuture<Outcome> write(Caller caller, Request request, BooleanSupplier abandoned) {
        return caller.authorizeWrite(request)
                .thenCompose(version -> propose(caller, request, version, abandoned, 1, 0));
    }

    private CompletableFuture<Outcome> propose(
            Caller caller, Request request, long authVersion, BooleanSupplier abandoned, int attempt, int drops) {
        Request authorised =
                new Request(request.command(), caller.own(request.id()), authVersion, request.answerBound());
        int requestBytes = RequestCodec.size(authorised);
        long reserved = quota.admit(authorised, requestBytes, drops > 0);
        if (reserved == Quota.AFTER_DROP && drops < DROPS_MAX) {
            return quota.dropHistory()
                    .thenCompose(_ -> propose(caller, request, authVersion, abandoned, attempt, drops + 1));
        } else if (reserved < 0) {
            return CompletableFuture.failedFuture(EtcdErrors.NO_SPACE.asRuntimeException());
        }
        CompletableFuture<Outcome> decided = replica.propose(authorised, requestBytes, abandoned);
        return (reserved == 0 ? decided : decided.whenComplete((outcome, failure) -> quota.release(reserved)))
                .thenCompose(outcome -> usersHaveChanged(outcome) && attempt < ATTEMPTS_MAX
                        ? caller.authorizeLatest(Requirement.of(request))
                                .thenCompose(latest -> propose(caller, request, latest, abandoned, attempt + 1, drops))
                        : CompletableFuture.completedFuture(outcome));
    }

    private static boolean usersHaveChanged(Outcome outcome) {
        return outcome instanceof Outcome.Refused refused && refused.reason() == Reason.STALE_AUTH;
    }
}
