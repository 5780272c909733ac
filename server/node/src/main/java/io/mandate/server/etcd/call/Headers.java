package io.mandate.server.etcd.call;

import io.mandate.etcdapi.ResponseHeader;
import io.mandate.server.raft.Replica;

/** Builds response headers: the cluster and member ids, the Raft term, and the revision. Thread-safe. */
public final class Headers {
    private final Replica replica;
    private final long memberId;

    public Headers(Replica replica) {
        this.replica = replica;
        this.memberId = replica.status().memberId();
    }

    public ResponseHeader at(long revision) {
        return ResponseHeader.newBuilder()
                .setClusterId(replica.clusterIdForClients())
                .setMemberId(memberId)
                .setRevision(revision)
                .setRaftTerm(replica.term())
                .build();
    }

    /** The header of a response that is not read from the keyspace, at the current revision. */
    public ResponseHeader now() {
        return at(replica.keyspace().revision());
    }
}
