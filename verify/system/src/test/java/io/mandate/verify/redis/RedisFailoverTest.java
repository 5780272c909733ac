package io.mandate.verify.redis;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.election.store.LeaseStore;
import io.mandate.election.store.records.EmulatedLeases;
import io.mandate.testkit.FailoverConformance;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Convicts Redis: after a failover it gives out fencing tokens for the second time. Valkey replicates in the same way.
 * The guide "docs/library/stores/redis.md" is based on this test.
 */
@Tag("long")
class RedisFailoverTest {
    @TempDir
    private static Path directory;

    /** A primary and its replica, which has lost the connection to it when the primary dies. */
    private static final class Failover extends FailoverConformance implements AutoCloseable {
        private RedisServer primary = RedisServer.start(directory);
        private RedisServer replica = RedisServer.start(directory);

        Failover() throws IOException {}

        @Override
        protected LeaseStore connect() throws IOException {
            replica.replicate(primary);
            // To a port where nobody listens: as if the network between the two were interrupted.
            replica.send("REPLICAOF", "127.0.0.1", "1");
            return new EmulatedLeases(new RedisRecords(primary.port));
        }

        /** What Redis Sentinel does. */
        @Override
        protected void failOver() throws IOException {
            primary.close();
            replica.send("REPLICAOF", "NO", "ONE");
            primary = replica;
            replica = RedisServer.start(directory);
        }

        @Override
        public void close() throws IOException {
            primary.close();
            replica.close();
        }
    }

    @Test
    void redisGivesATokenToTwoLeaders() throws Exception {
        Method suite = FailoverConformance.class.getDeclaredMethod("creationsGrowAcrossFailovers");
        suite.setAccessible(true);
        try (Failover redis = new Failover()) {
            assertThatThrownBy(() -> suite.invoke(redis))
                    .cause()
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContaining("creations of later keys, in order");
        }
    }
}
