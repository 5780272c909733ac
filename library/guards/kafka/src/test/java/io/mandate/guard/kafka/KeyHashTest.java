package io.mandate.guard.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.junit.jupiter.api.Test;

class KeyHashTest {
    @Test
    void aKeyGoesWhereTheProducerWouldSendIt() {
        Random random = new Random(1);
        for (int number = 0; number < 10_000; number++) {
            byte[] key = new byte[number % 67];
            random.nextBytes(key);
            int partitions = 1 + random.nextInt(1_000);

            assertThat(KeyHash.partition(key, partitions))
                    .isEqualTo(BuiltInPartitioner.partitionForKey(key, partitions));
        }
    }
}
