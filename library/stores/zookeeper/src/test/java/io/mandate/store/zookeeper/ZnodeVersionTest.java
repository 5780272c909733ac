package io.mandate.store.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Test;

class ZnodeVersionTest {
    private static final long CREATED = 0x7_0000_0001L;
    private static final long WRITTEN = 0x7_0000_0009L;

    private static Stat stat(long created, long written, int writes) {
        Stat stat = new Stat();
        stat.setCzxid(created);
        stat.setMzxid(written);
        stat.setVersion(writes);
        return stat;
    }

    @Test
    void aVersionIsReadAsItWasWritten() {
        ZnodeVersion version = ZnodeVersion.of(stat(CREATED, WRITTEN, -7));

        assertThat(ZnodeVersion.parse(version.toString())).isEqualTo(version);
        assertThat(version).hasToString("700000009.-7");
    }

    @Test
    void aZnodeCreatedAfterTheVersionIsAnotherOne() {
        ZnodeVersion version = ZnodeVersion.of(stat(CREATED, WRITTEN, 3));

        assertThat(version.isOfEarlierZnode(stat(CREATED, WRITTEN + 1, 4))).isFalse();
        assertThat(version.isOfEarlierZnode(stat(WRITTEN + 1, WRITTEN + 2, 4))).isTrue();
    }

    /** ZooKeeper counts writes in 32 bits, and takes -1 for any number of them. */
    @Test
    void theVersionThatMeansAnyVersionIsNeverSent() {
        assertThat(ZnodeVersion.of(stat(CREATED, WRITTEN, -1)).isComparable()).isFalse();
        assertThat(ZnodeVersion.of(stat(CREATED, WRITTEN, 0)).isComparable()).isTrue();
    }
}
