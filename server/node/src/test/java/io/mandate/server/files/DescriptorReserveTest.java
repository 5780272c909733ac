package io.mandate.server.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DescriptorReserveTest {
    private long free = 1_000;
    private long nanos;
    private final DescriptorReserve reserve = new DescriptorReserve(() -> free, () -> nanos);

    private long admitted(int leaving) {
        return IntStream.range(0, 2_000).filter(i -> reserve.admit(leaving)).count();
    }

    @Test
    void clientsLeaveRoomForPeersAndPeersForFiles() {
        assertThat(admitted(DescriptorReserve.BEYOND_CLIENTS)).isEqualTo(850);
        assertThat(admitted(DescriptorReserve.BEYOND_PEERS)).isEqualTo(75);

        reserve.release();
        assertThat(admitted(DescriptorReserve.BEYOND_CLIENTS)).isZero();
        assertThat(admitted(DescriptorReserve.BEYOND_PEERS)).isOne();
    }

    @Test
    void whatAnEmbeddingApplicationOpensCountsAfterASecondButLeavesAFewConnections() {
        assertThat(reserve.admit(DescriptorReserve.BEYOND_CLIENTS)).isTrue();
        free = 100;
        nanos += 1_000_000_000;

        assertThat(admitted(DescriptorReserve.BEYOND_CLIENTS)).isEqualTo(31);
    }

    @Test
    void aFileThatCannotBeOpenedForLackOfDescriptorsIsNotDamaged() {
        assertThat(FoundDamage.isOfFile(failure("Too many open files"))).isFalse();
        assertThat(FoundDamage.isOfFile(failure("Input/output error"))).isTrue();
    }

    private static UncheckedIOException failure(String reason) {
        return new UncheckedIOException("cannot read", new FileSystemException("identity", null, reason));
    }
}
