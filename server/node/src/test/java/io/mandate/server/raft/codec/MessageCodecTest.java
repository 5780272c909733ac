package io.mandate.server.raft.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.raft.Configuration;
import io.mandate.raft.Entry;
import io.mandate.raft.Message;
import io.mandate.raft.Position;
import io.mandate.raft.TermStart;
import io.mandate.server.raft.transport.TransportException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MessageCodecTest {
    private static final long SEED = 20_261_221;
    private static final long FROM = 1;
    private static final long TO = 2;
    private static final long TERM = 5;

    private static final List<Message> MESSAGES = List.of(
            new Message.VoteRequest(FROM, TO, TERM, new Position(9, 4), Message.VoteRequest.Purpose.TRANSFER),
            new Message.VoteResponse(FROM, TO, TERM, true, false),
            new Message.AppendRequest(
                    FROM,
                    TO,
                    TERM,
                    new Position(9, 4),
                    List.of(new Entry(10, 4, Configuration.ofVoters(1, 2)), new Entry(11, 5, TermStart.INSTANCE)),
                    8,
                    3),
            new Message.AppendResponse(FROM, TO, TERM, 9, 11, 3, true),
            new Message.AppendRejection(FROM, TO, TERM, 9, new Position(7, 3), 3),
            new Message.ReadRequest(FROM, TO, TERM, 77),
            new Message.ReadResponse(FROM, TO, TERM, 77, 11),
            new Message.TimeoutNow(FROM, TO, TERM),
            new Message.Abstention(FROM, TO, TERM, true),
            new Message.RollbackCheck(FROM, TO, TERM, 3, 4, new Position(7, 3)),
            new Message.RecoveryRequest(-77, new Message.AppendResponse(FROM, TO, TERM, 9, 11, 3, true)),
            new Message.RecoveryResponse(FROM, TO, TERM, -77, new Position(11, 5)));

    private static Message read(ByteBuf bytes) {
        return MessageCodec.read(FROM, TO, bytes);
    }

    @Test
    void messagesOfAFrameAreReadAsTheyWereWritten() {
        ByteBuf frame = Unpooled.buffer();
        for (int group = 0; group < MESSAGES.size(); group++) {
            MessageCodec.write(group, MESSAGES.get(group), frame);
        }
        for (int group = 0; group < MESSAGES.size(); group++) {
            assertThat(frame.readUnsignedShort()).isEqualTo(group);
            assertThat(read(frame)).isEqualTo(MESSAGES.get(group));
        }
        assertThat(frame.isReadable()).isFalse();
    }

    @Test
    void entriesOfLaterTermsThanTheMessageAreRefused() {
        for (long entryTerm : new long[] {3, 6}) {
            ByteBuf frame = Unpooled.buffer();
            List<Entry> entries = List.of(new Entry(10, entryTerm, TermStart.INSTANCE));
            MessageCodec.write(0, new Message.AppendRequest(FROM, TO, TERM, new Position(9, 4), entries, 0, 0), frame);
            frame.readUnsignedShort();
            assertThatThrownBy(() -> read(frame))
                    .isInstanceOf(TransportException.class)
                    .hasMessageContaining("term " + entryTerm);
        }
    }

    @Test
    void damagedMessagesAreReadOrRefused() {
        Random random = new Random(SEED);
        int refused = 0;
        for (int round = 0; round < 20_000; round++) {
            ByteBuf bytes = Unpooled.buffer();
            MessageCodec.write(0, MESSAGES.get(random.nextInt(MESSAGES.size())), bytes);
            bytes.skipBytes(2);
            bytes.setByte(2 + random.nextInt(bytes.readableBytes()), random.nextInt(256));
            bytes.writerIndex(bytes.writerIndex() - random.nextInt(bytes.readableBytes()) / 4);
            try {
                read(bytes);
            } catch (TransportException malformed) {
                refused++;
            }
        }
        assertThat(refused).isBetween(5_000, 19_000);
    }
}
