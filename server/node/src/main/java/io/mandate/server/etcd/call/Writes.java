package io.mandate.server.etcd.call;

import io.mandate.keyspace.Keyspace;
import io.mandate.keyspace.api.Alarm;
import io.mandate.keyspace.api.AuthChange;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Outcome.Refused.Reason;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.codec.RequestCodec;
import io.mandate.server.memory.AnswerLimits;
import io.mandate.server.memory.Share;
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

    /** The leader's deadline of a lease, in arrays that double as they grow. Any member may become the leader. */
    private static final int LEASE_CLOCK_BYTES = 128;

    private final Replica replica;
    private final long quotaBytes;
    private final long heapBytesMax;

    /**
     * Creates the way to a group.
     *
     * @param quotaBytes the group's share of the space quota
     */
    public Writes(Replica replica, long quotaBytes, int groups, AnswerLimits answers) {
        this.replica = replica;
        this.quotaBytes = quotaBytes;
        // The smallest keys without a lease reach the quota before this bound.
        long dataBytes = Math.max(quotaBytes, replica.memory().bytes(Share.DATA) / groups);
        this.heapBytesMax = (long) (1.5 * dataBytes + answers.keptBytesMax());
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
        Request authorised = new Request(request.command(), caller.own(request.id()), authVersion, request.answerBound());
        int requestBytes = RequestCodec.size(authorised);
        if (lacksSpace(request.command(), requestBytes)) {
            raiseAlarm();
            return CompletableFuture.failedFuture(EtcdErrors.NO_SPACE.asRuntimeException());
        }
        return replica.propose(authorised, requestBytes, abandoned)
                .thenCompose(outcome -> usersHaveChanged(outcome) && attempt < ATTEMPTS_MAX
                        ? caller.authorizeLatest(Requirement.of(request))
                                .thenCompose(latest -> propose(caller, request, latest, abandoned, attempt + 1))
                        : CompletableFuture.completedFuture(outcome));
    }

    /** The quota counts keys and values only, so the heap of all that the keyspace holds is limited too. */
    private boolean lacksSpace(Command command, int requestBytes) {
        boolean isAboveHeap = heapBytes() + requestBytes > heapBytesMax;
        if (command instanceof AuthChange change) {
            return isAboveHeap && change.adds();
        }
        return (isAboveHeap || replica.keyspace().sizeBytes() + requestBytes > quotaBytes) && command.growsData();
    }

    private long heapBytes() {
        Keyspace keyspace = replica.keyspace();
        return keyspace.heapBytes() + (long) LEASE_CLOCK_BYTES * keyspace.leaseCount();
    }

    private static boolean usersHaveChanged(Outcome outcome) {
        return outcome instanceof Outcome.Refused refused && refused.reason() == Reason.STALE_AUTH;
    }

    /** While the alarm is raised, all members refuse the commands that need space. */
    private void raiseAlarm() {
        Alarm alarm = new Alarm(replica.status().memberId(), Alarm.Kind.NO_SPACE);
        if (!replica.keyspace().alarms().contains(alarm)) {
            LOG.error("quota-exceeded size-bytes={} quota-bytes={} heap-bytes={} heap-bytes-max={}", replica.keyspace().sizeBytes(), quotaBytes, heapBytes(), heapBytesMax);
            replica.propose(Request.of(new Command.SetAlarm(alarm, true)));
        }
    }
}
