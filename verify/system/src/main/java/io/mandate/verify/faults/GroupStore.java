package io.mandate.verify.faults;

import io.grpc.Channel;
import io.mandate.verify.process.ClusterNode;
import io.mandate.verify.process.ProcessCluster;

/**
 * One group of a cluster as its clients see it: a store of its own. Group 0 is what clients see that know of no groups,
 * and the only group of etcd.
 */
record GroupStore(ProcessCluster cluster, int group) {

    /** Group 0. */
    static GroupStore of(ProcessCluster cluster) {
        return new GroupStore(cluster, 0);
    }

    int size() {
        return cluster.size();
    }

    /** A channel to the group through one node. */
    Channel channel(int node) {
        return channel(cluster.node(node));
    }

    Channel channel(ClusterNode node) {
        return node.channel(group);
    }

    int awaitLeader() {
        return cluster.awaitLeader(group);
    }
}
