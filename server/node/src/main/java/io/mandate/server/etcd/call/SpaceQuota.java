package io.mandate.server.etcd.call;

import io.mandate.keyspace.api.Alarm;
import io.mandate.keyspace.api.Command;
import io.mandate.keyspace.api.Outcome;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.codec.RequestCodec;
import io.mandate.server.raft.Replica;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses requests that would grow the data of a group beyond its quota, and raises the alarm on which all members
 * refuse them. Thread-safe.
 */
public final class SpaceQuota {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceQuota.class);

    private final Replica replica;
    private final long quotaBytes;

    public SpaceQuota(Replica replica, long quotaBytes) {
        this.replica = replica;
        this.quotaBytes = quotaBytes;
    }

    /**
     * Proposes a request that may grow the data; fails with {@link EtcdErrors#NO_SPACE} if it would exceed the quota.
     */
    public CompletableFuture<Outcome> propose(Request request) {
        return propose(request, () -> false);
    }

    /** As {@link #propose(Request)}; see {@link Replica#propose(Request, int, BooleanSupplier)}. */
    public CompletableFuture<Outcome> propose(Request request, BooleanSupplier abandoned) {
        int requestBytes = RequestCodec.size(request);
        long dataBytes = replica.keyspace().sizeBytes();
        if (dataBytes + requestBytes <= quotaBytes) {
            return replica.propose(request, requestBytes, abandoned);
        }
        raiseAlarm(dataBytes);
        return CompletableFuture.failedFuture(EtcdErrors.NO_SPACE.asRuntimeException());
    }

    private void raiseAlarm(long dataBytes) {
        Alarm alarm = new Alarm(replica.status().memberId(), Alarm.Kind.NO_SPACE);
        if (!replica.keyspace().alarms().contains(alarm)) {
            LOG.error("quota-exceeded size-bytes={} quota-bytes={}", dataBytes, quotaBytes);
            replica.propose(Request.of(new Command.SetAlarm(alarm, true)));
        }
    }
}
