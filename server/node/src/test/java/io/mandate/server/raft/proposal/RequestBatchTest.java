package io.mandate.server.raft.proposal;

import static io.mandate.server.raft.proposal.TestBatches.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.keyspace.api.AnswerRules;
import io.mandate.keyspace.api.Request;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Batches of other nodes and other releases. */
class RequestBatchTest {
    private static final long SEED = 20_260_301;

    /** Format 1: a batch of one put, k=v. */
    private static final String GOLDEN = "010000000102026b02760000";

    private static ByteBuffer encoded(String... keys) {
        return TestBatches.of(keys).encoded().slice();
    }

    private static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }

    private static List<Request> decode(ByteBuffer bytes) {
        return RequestBatch.decode(bytes, (request, size) -> request);
    }

    private static void assertUnreadable(byte[] bytes, String... messageParts) {
        assertThatThrownBy(() -> decode(ByteBuffer.wrap(bytes)))
                .isInstanceOf(UnreadableBatchException.class)
                .hasMessageContainingAll(messageParts);
    }

    @Test
    void aBatchOfFormatOneIsReadAndAppliedWithThisNodesOwnBound() {
        byte[] entry = HexFormat.of().parseHex("00".repeat(RequestBatch.ENTRY_HEADER_BYTES) + GOLDEN);
        RequestBatch stored = RequestBatch.ofEntry(entry);
        assertThat(stored.requests()).containsExactly(put("k").request);
        assertThat(stored.rules(9)).isEqualTo(AnswerRules.local(9, true));
    }

    @Test
    void aBatchOfALaterFormatIsRefusedWithTheRemedy() {
        byte[] later = bytes(TestBatches.ofALaterFormat().encoded());
        assertUnreadable(later, "format 3", "formats up to 2", "run the release that wrote it");
    }

    @Test
    void decodedRequestsHaveTheSizesOfTheirEncodings() {
        assertThat(RequestBatch.decode(encoded("k", "longer"), (request, bytes) -> bytes))
                .containsExactly(put("k").bytes, put("longer").bytes);
    }

    @Test
    void aCompletedBatchKeepsOnlyItsEntry() {
        RequestBatch batch = RequestBatch.of(List.of(put("k")), TestBatches.QUEUE.limits());
        batch.completed();
        assertThat(batch.proposals()).isEmpty();
        assertThat(batch.requests()).containsExactly(put("k").request);
    }

    @Test
    void countsAndLengthsAreValidated() {
        assertUnreadable(new byte[0], "0 bytes");
        assertUnreadable(new byte[] {1, 0, 0}, "3 bytes");
        assertUnreadable(new byte[] {0, 0, 0, 0, 1}, "format 0");
        assertUnreadable(new byte[] {1, 0, 0, 0, 0}, "0 requests");
        assertUnreadable(new byte[] {1, -1, -1, -1, -1}, "-1 requests");
        assertUnreadable(new byte[] {1, 0x7f, -1, -1, -1}, "2147483647 requests");
        assertUnreadable(new byte[] {1, 0, 0, 0, 9}, "request 0 of a batch of 9");
        byte[] longer = new byte[GOLDEN.length() / 2 + 3];
        System.arraycopy(HexFormat.of().parseHex(GOLDEN), 0, longer, 0, GOLDEN.length() / 2);
        assertUnreadable(longer, "3 bytes after");
    }

    @Test
    void damagedBytesAreDecodedOrRefusedWithTheExpectedException() {
        Random random = new Random(SEED);
        int refused = 0;
        for (int round = 0; round < 20_000; round++) {
            byte[] bytes = bytes(encoded("a", "bb", "ccc"));
            for (int flips = 1 + random.nextInt(4); flips > 0; flips--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
            }
            ByteBuffer damaged = ByteBuffer.wrap(bytes, 0, random.nextInt(bytes.length + 1));
            try {
                decode(damaged);
            } catch (UnreadableBatchException unreadable) {
                refused++;
            }
        }
        assertThat(refused).isGreaterThan(10_000);
    }
}
