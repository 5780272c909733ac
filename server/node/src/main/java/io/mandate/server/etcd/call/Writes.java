package io.mandate.server.etcd.call;

import io.mandate.keyspace.api.Alarm;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Outcome.Refused.Reason;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.codec.RequestCodec;
import io.mandate.server.raft.Replica;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The way of every client's write to one group: authorise it, check the space quota, propose it. Futures fail with
 * etcd's refusal. Thread-safe.
 *
 * <p>The request carries the version of the users that authorised it. The keyspace refuses it if the users have changed
 * by the time it is applied, and it is then authorised again (invariant A1).
 */
public final class Writes {
    private static final Logger LOG = LoggerFactory.getLogger(Writes.class);

    /** Each further attempt needs another change of users within a round trip. */
    private static final int ATTEMPTS_MAX = 10;

    private final Replica replica;
    private final long quotaBytes;

    public Writes(Replica replica, long quotaBytes) {
        this.replica = replica;
        this.quotaBytes = quotaBytes;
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
        return caller.authorizeWrite(request).thenCompose(version -> propose(caller, request, version, abandoned, 1));
    }

    private CompletableFuture<Outcome> propose(
            Caller caller, Request request, long authVersion, BooleanSupplier abandoned, int attempt) {
        Request authorised = new Request(request.command(), caller.own(request.id()), authVersion);
        int requestBytes = RequestCodec.size(authorised);
        long dataBytes = replica.keyspace().sizeBytes();
        if (dataBytes + requestBytes > quotaBytes && request.command().growsData()) {
            raiseAlarm(dataBytes);
            return CompletableFuture.failedFuture(EtcdErrors.NO_SPACE.asRuntimeException());
        }
        return replica.propose(authorised, requestBytes, abandoned)
                .thenCompose(outcome -> usersHaveChanged(outcome) && attempt < ATTEMPTS_MAX
                        ? caller.authorizeLatest(Requirement.of(request))
                                .thenCompose(latest -> propose(caller, request, latest, abandoned, attempt + 1))
                        : CompletableFuture.completedFuture(outcome));
    }

    private static boolean usersHaveChanged(Outcome outcome) {
        return outcome instanceof Outcome.Refused refused && refused.reason() == Reason.STALE_AUTH;
    }

    /** While the alarm is raised, all members refuse the commands that need space. */
    private void raiseAlarm(long dataBytes) {
        Alarm alarm = new Alarm(replica.status().memberId(), Alarm.Kind.NO_SPACE);
        if (!replica.keyspace().alarms().contains(alarm)) {
            LOG.error("quota-exceeded size-bytes={} quota-bytes={}", dataBytes, quotaBytes);
            replica.propose(Request.of(new Command.SetAlarm(alarm, true)));
        }
    }
}
