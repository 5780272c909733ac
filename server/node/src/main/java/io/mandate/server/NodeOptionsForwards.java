package io.mandate.server;

import io.mandate.server.etcd.call.EtcdApiOptions;
import io.mandate.server.raft.RaftSettings;
import io.mandate.server.watch.WatchLimits;
import java.time.Duration;

/** The deprecated methods of {@link NodeOptions}. */
interface NodeOptionsForwards {
    RaftSettings raft();

    EtcdApiOptions api();

    WatchLimits watches();

    /** @deprecated use {@link NodeOptions#raft()} */
    @Deprecated
    default int groups() {
        return raft().groups();
    }

    /** @deprecated use {@link NodeOptions#raft()} */
    @Deprecated
    default long heartbeatMillis() {
        return raft().heartbeatMillis();
    }

    /** @deprecated use {@link NodeOptions#raft()} */
    @Deprecated
    default long electionTimeoutMillis() {
        return raft().electionTimeoutMillis();
    }

    /** @deprecated use {@link NodeOptions#raft()} */
    @Deprecated
    default long snapshotCount() {
        return raft().snapshotCount();
    }

    /** @deprecated use {@link NodeOptions#raft()} */
    @Deprecated
    default int requestBytesMax() {
        return raft().requestBytesMax();
    }

    /** @deprecated use {@link NodeOptions#api()} */
    @Deprecated
    default long quotaBytes() {
        return api().quotaBytes();
    }

    /** @deprecated use {@link NodeOptions#api()} */
    @Deprecated
    default int transactionOperationsMax() {
        return api().transactionOperationsMax();
    }

    /** @deprecated use {@link NodeOptions#watches()} */
    @Deprecated
    default Duration watchProgressInterval() {
        return watches().progressInterval();
    }
}
