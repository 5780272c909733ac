package io.mandate.server.raft.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.raft.Configuration;
import io.mandate.raft.Content;
import io.mandate.raft.Entry;
import io.mandate.raft.TermStart;
import io.mandate.server.raft.proposal.RequestBatch;
import io.mandate.server.raft.proposal.TestBatches;
import io.mandate.server.raft.proposal.UnreadableBatchException;
import java.util.List;
import org.junit.jupiter.api.Test;

class EntryCodecTest {

    private static Entry copy(Content content) {
        return EntryCodec.read(7, EntryCodec.write(new Entry(7, 3, content)));
    }

    @Test
    void entriesAreReadAsTheyWereWritten() {
        Configuration members = new Configuration(List.of(1L, -2L), List.of(3L));
        assertThat(copy(TermStart.INSTANCE)).isEqualTo(new Entry(7, 3, TermStart.INSTANCE));
        assertThat(copy(members)).isEqualTo(new Entry(7, 3, members));
        Entry batch = copy(TestBatches.of("a", "b"));
        assertThat(batch.term()).isEqualTo(3);
        assertThat(((RequestBatch) batch.content()).requests())
                .containsExactly(TestBatches.put("a").request, TestBatches.put("b").request);
    }

    @Test
    void aBatchOfANewerReleaseIsRefusedWithTheRemedy() {
        byte[] newer = EntryCodec.write(new Entry(7, 3, TestBatches.ofALaterFormat()));
        assertThatThrownBy(() -> EntryCodec.read(7, newer))
                .isInstanceOf(UnreadableBatchException.class)
                .hasMessageContaining("run the release that wrote it, or a newer one");
    }

    @Test
    void otherBytesAreRefused() {
        for (byte[] bytes : List.of(
                new byte[0],
                new byte[] {0, 0, 0, 0, 0, 0, 0, 1},
                new byte[] {0, 0, 0, 0, 0, 0, 0, 1, 9},
                new byte[] {0, 0, 0, 0, 0, 0, 0, 1, 1, 1},
                new byte[] {0, 0, 0, 0, 0, 0, 0, 1, 3},
                new byte[] {0, 0, 0, 0, 0, 0, 0, 1, 3, 1, 0, 5})) {
            assertThatThrownBy(() -> EntryCodec.read(7, bytes)).isInstanceOf(UnreadableBatchException.class);
        }
    }
}
