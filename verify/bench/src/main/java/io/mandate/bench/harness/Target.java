package io.mandate.bench.harness;

import io.mandate.bench.metric.Metric;
import io.mandate.bench.metric.Product;
import io.mandate.bench.metric.Results;
import io.mandate.verify.process.ClusterNode;
import io.mandate.verify.process.ProcessCluster;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The running cluster of one product, with the settings and the results of its measurements. */
public record Target(Product product, ProcessCluster cluster, Settings settings, Results results) {

    public ClusterNode leader() {
        return cluster.node(cluster.awaitLeader());
    }

    public List<ClusterNode> followers() {
        List<ClusterNode> followers = new ArrayList<>(cluster.nodes());
        followers.remove(leader());
        return followers;
    }

    public CpuMeter cpu() {
        return new CpuMeter(cluster);
    }

    /** Connects the loops: as many connections as nodes, whichever nodes they lead to. */
    public Connections connectLoops() {
        return connect(
                settings.leaderOnly() ? Collections.nCopies(cluster.size(), leader().endpoint()) : cluster.endpoints());
    }

    public Connections connect(List<String> endpoints) {
        return new Connections(cluster, endpoints, settings.clientThreads());
    }

    public void add(Metric metric, double value) {
        results.add(product, metric, value);
    }

    public void addVoid(Metric metric, String reason) {
        results.addVoid(product, metric, reason);
    }
}
