package io.mandate.bench.elections;

import java.time.Duration;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.retry.ExponentialBackoffRetry;

/** Curator's {@code LeaderLatch}: each candidate has an ephemeral node, and watches the one before it. */
final class CuratorHost implements Host {
    private final CuratorFramework client;

    CuratorHost(String address, Duration ttl) {
        client = CuratorFrameworkFactory.builder()
                .connectString(address.substring("zk://".length()))
                .sessionTimeoutMs((int) ttl.toMillis())
                .connectionTimeoutMs((int) ttl.toMillis())
                .retryPolicy(new ExponentialBackoffRetry(1_000, 3))
                .build();
        client.start();
    }

    @Override
    public Candidate campaign(String election, Runnable leads) throws Exception {
        LeaderLatch latch = new LeaderLatch(client, "/curator/" + election);
        latch.addListener(new LeaderLatchListener() {
            @Override
            public void isLeader() {
                leads.run();
            }

            @Override
            public void notLeader() {}
        });
        latch.start();
        return latch::close;
    }

    @Override
    public void close() {
        client.close();
    }
}
