package io.mandate.server;

import static java.util.Objects.requireNonNullElse;

import io.mandate.server.etcd.call.EtcdApiOptions;
import io.mandate.server.raft.RaftSettings;
import io.mandate.server.watch.WatchLimits;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The deprecated methods of {@link NodeOptions.Builder}. Each sets one field of a group of settings. The fields are
 * kept until the options are built, because a group checks them against each other.
 */
abstract class NodeBuilderForwards {
    private @Nullable Integer groups;
    private @Nullable Long heartbeatMillis;
    private @Nullable Long electionTimeoutMillis;
    private @Nullable Long snapshotCount;
    private @Nullable Integer requestBytesMax;
    private @Nullable Long quotaBytes;
    private @Nullable Integer transactionOperationsMax;
    private @Nullable Duration watchProgressInterval;

    abstract NodeOptions.Builder self();

    /** @deprecated use {@link NodeOptions.Builder#raft} */
    @Deprecated
    public NodeOptions.Builder groups(int value) {
        groups = value;
        return self();
    }

    /** @deprecated use {@link NodeOptions.Builder#raft} */
    @Deprecated
    public NodeOptions.Builder heartbeatMillis(long value) {
        heartbeatMillis = value;
        return self();
    }

    /** @deprecated use {@link NodeOptions.Builder#raft} */
    @Deprecated
    public NodeOptions.Builder electionTimeoutMillis(long value) {
        electionTimeoutMillis = value;
        return self();
    }

    /** @deprecated use {@link NodeOptions.Builder#raft} */
    @Deprecated
    public NodeOptions.Builder snapshotCount(long value) {
        snapshotCount = value;
        return self();
    }

    /** @deprecated use {@link NodeOptions.Builder#raft} */
    @Deprecated
    public NodeOptions.Builder requestBytesMax(int value) {
        requestBytesMax = value;
        return self();
    }

    /** @deprecated use {@link NodeOptions.Builder#api} */
    @Deprecated
    public NodeOptions.Builder quotaBytes(long value) {
        quotaBytes = value;
        return self();
    }

    /** @deprecated use {@link NodeOptions.Builder#api} */
    @Deprecated
    public NodeOptions.Builder transactionOperationsMax(int value) {
        transactionOperationsMax = value;
        return self();
    }

    /** @deprecated use {@link NodeOptions.Builder#watches} */
    @Deprecated
    public NodeOptions.Builder watchProgressInterval(Duration value) {
        watchProgressInterval = value;
        return self();
    }

    final RaftSettings amended(RaftSettings raft) {
        long heartbeat = electionTimeoutMillis == null
                ? raft.heartbeatMillis()
                : RaftSettings.defaultHeartbeatMillis(electionTimeoutMillis);
        return new RaftSettings(
                requireNonNullElse(groups, raft.groups()),
                requireNonNullElse(heartbeatMillis, heartbeat),
                requireNonNullElse(electionTimeoutMillis, raft.electionTimeoutMillis()),
                requireNonNullElse(snapshotCount, raft.snapshotCount()),
                requireNonNullElse(requestBytesMax, raft.requestBytesMax()));
    }

    final EtcdApiOptions amended(EtcdApiOptions api) {
        return new EtcdApiOptions(
                requireNonNullElse(quotaBytes, api.quotaBytes()),
                requireNonNullElse(transactionOperationsMax, api.transactionOperationsMax()));
    }

    final WatchLimits amended(WatchLimits watches) {
        return watches.withProgressInterval(requireNonNullElse(watchProgressInterval, watches.progressInterval()));
    }
}
