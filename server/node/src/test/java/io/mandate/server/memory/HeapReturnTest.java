package io.mandate.server.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class HeapReturnTest {
    /** While it is hastened, it collects twice between two polls, and frees up to 100 MB of garbage. */
    private static final class FakeCollector implements HeapReturn.Collector {
        boolean hastened;
        long collections;
        long footprintBytes;

        void run(long liveBytes) {
            if (hastened) {
                collections += 2;
                footprintBytes -= 100 << 20;
            }
            footprintBytes = Math.max(footprintBytes, liveBytes);
        }

        @Override
        public void hasten(boolean on) {
            hastened = on;
        }

        @Override
        public long collections() {
            return collections;
        }

        @Override
        public long footprintBytes() {
            return footprintBytes;
        }
    }

    /** For each poll at data of so many megabytes, "+" if the collector is hastened after it. */
    private static String hastened(long... megabytes) {
        AtomicLong bytes = new AtomicLong();
        FakeCollector collector = new FakeCollector();
        HeapReturn heap = new HeapReturn(bytes::get, collector);
        StringBuilder states = new StringBuilder();
        for (long size : megabytes) {
            bytes.set(size << 20);
            collector.run(bytes.get());
            heap.poll();
            states.append(collector.hastened ? '+' : '.');
        }
        return states.toString();
    }

    @Test
    void theCollectorIsHastenedAfterTheTrimmingUntilItGainsNothing() {
        assertThat(hastened(100, 310, 200, 10, 10, 10, 10, 10, 10, 10, 10)).isEqualTo("....+++++..");
    }

    @Test
    void smallLossesCostNoCycle() {
        assertThat(hastened(7, 1, 1, 1)).isEqualTo("....");
        assertThat(hastened(400, 350, 350, 350)).isEqualTo("....");
    }

    @Test
    void smallLossesAddUp() {
        assertThat(hastened(20, 17, 14, 11, 11, 11, 11)).isEqualTo("...+++.");
    }
}
