package io.mandate.verify.fuzz;

import io.mandate.keyspace.api.Request;
import io.mandate.raft.Configuration;
import io.mandate.raft.Entry;
import io.mandate.raft.Message;
import io.mandate.raft.Position;
import io.mandate.server.raft.ClusterMember;
import io.mandate.server.raft.MemberRequest;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.NodeReport;
import io.mandate.server.raft.Replica;
import io.mandate.server.raft.ReplicationException;
import io.mandate.server.raft.codec.EntryCodec;
import io.mandate.server.raft.codec.MemberResponse;
import io.mandate.server.raft.codec.MessageCodec;
import io.mandate.server.raft.proposal.RequestBatch;
import io.mandate.server.raft.proposal.UnreadableBatchException;
import io.mandate.server.raft.transport.PeerHello;
import io.mandate.server.raft.transport.PeerVersions;
import io.mandate.server.raft.transport.TransportException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** What one node sends to another. */
final class PeerForms {
    private static final String DECODER = "server.raft.transport.FrameDecoder";
    private static final String FRAME = "server.raft.transport.Frame";
    private static final Hidden NEW_DECODER = Hidden.constructor(DECODER, 0);
    private static final Hidden HANDSHAKE_DONE = Hidden.method(DECODER, "handshakeDone", 0);
    private static final Hidden READ_HELLO = Hidden.method("server.raft.transport.PeerHello", "read", 3);
    private static final Hidden READ_LEASES = Hidden.method("server.lease.LeaseTimesCodec", "decodeRequest", 3);
    private static final Hidden READ_LEASE_TIMES = Hidden.method("server.lease.LeaseTimesCodec", "decodeResponse", 2);
    private static final int LEASES_MAX = 100;
    private static final int CALL_ID_OFFSET = 2;
    private static final int FRAME_HEADER_BYTES = 10;
    private static final String URL = "http://n1:2380";

    static final Members MEMBERS =
            new Members(3, List.of(new ClusterMember(1, URL, true, ClusterMember.FIRST_DISK)), List.of(9L));
    static final Configuration CONFIGURATION = new Configuration(List.of(1L), List.of(), MEMBERS);

    private PeerForms() {}

    static List<Form> all() throws Exception {
        PeerHello hello = new PeerHello(PeerVersions.SUPPORTED, 1, 2, 1, ClusterMember.FIRST_DISK, URL);
        Hidden writeHello = Hidden.method(FRAME, "hello", 3);
        ByteBuf call = (ByteBuf) Hidden.method(FRAME, "call", 5).call(ByteBufAllocator.DEFAULT, 1, 2L, 0, new byte[9]);
        String checksums = "server.raft.transport.FrameChecksums";
        return List.of(
                new Form(
                        "a first frame",
                        DecoderException.class,
                        PeerForms::readFirstFrame,
                        List.of(bytes(writeHello.call(ByteBufAllocator.DEFAULT, (byte) 1, hello)))),
                new Form(
                        "later frames",
                        DecoderException.class,
                        input -> frames(input, true).forEach(ByteBuf::release),
                        List.of(bytes(Hidden.method(checksums, "prefixed", 1)
                                .on(Hidden.constructor(checksums, 0).call(), call)))),
                new Form("messages", TransportException.class, PeerForms::readMessages, messages()),
                new Form("an entry", UnreadableBatchException.class, PeerForms::readEntry, entries()),
                new Form(
                        "a change of members",
                        IllegalArgumentException.class,
                        input -> MemberRequest.decode(ByteBuffer.wrap(input)),
                        List.of(MemberRequest.update(1, URL).encode())),
                new Form(
                        "the members",
                        ReplicationException.class,
                        MemberResponse::decode,
                        List.of(new MemberResponse(1, MEMBERS).encode())),
                new Form(
                        "a node's report",
                        IllegalArgumentException.class,
                        NodeReport::decode,
                        List.of(new NodeReport(1, 2, List.of(new NodeReport.Group(true, 1, 2, 3, 4))).encode())),
                new Form(
                        "times of leases",
                        IllegalArgumentException.class,
                        PeerForms::readLeaseTimes,
                        List.of(new byte[6 * Long.BYTES])));
    }

    private static void readLeaseTimes(byte[] input) throws Exception {
        for (Replica.LeaderCall call : Replica.LeaderCall.values()) {
            READ_LEASES.call(call, input, LEASES_MAX);
        }
        READ_LEASE_TIMES.call(input, input.length / (2 * Long.BYTES));
    }

    private static byte[] bytes(Object buffer) {
        byte[] bytes = ByteBufUtil.getBytes((ByteBuf) buffer);
        ((ByteBuf) buffer).release();
        return bytes;
    }

    private static List<ByteBuf> frames(byte[] input, boolean afterHandshake) throws Exception {
        Object decoder = NEW_DECODER.call();
        if (afterHandshake) {
            HANDSHAKE_DONE.on(decoder);
        }
        EmbeddedChannel connection = new EmbeddedChannel((ChannelHandler) decoder);
        try {
            connection.writeInbound(Unpooled.wrappedBuffer(input));
            return Stream.generate(connection::<ByteBuf>readInbound)
                    .takeWhile(Objects::nonNull)
                    .toList();
        } catch (DecoderException wrapped) {
            if (wrapped.getCause() instanceof TransportException
                    || String.valueOf(wrapped.getCause()).contains("DamageException")) {
                throw wrapped;
            }
            throw new AssertionError(wrapped);
        } finally {
            connection.finishAndReleaseAll();
        }
    }

    private static void readFirstFrame(byte[] input) throws Exception {
        for (ByteBuf frame : frames(input, false)) {
            long highest = frame.getLong(CALL_ID_OFFSET);
            try {
                READ_HELLO.call(frame.skipBytes(FRAME_HEADER_BYTES), highest, PeerVersions.SUPPORTED);
            } catch (TransportException refused) {
                throw new DecoderException(refused);
            } finally {
                frame.release();
            }
        }
    }

    private static void readMessages(byte[] input) {
        ByteBuf frame = Unpooled.wrappedBuffer(input);
        while (frame.readableBytes() >= Short.BYTES) {
            MessageCodec.read(1, 2, frame.skipBytes(Short.BYTES));
        }
    }

    private static void readEntry(byte[] input) {
        if (EntryCodec.read(1, input).content() instanceof RequestBatch batch) {
            batch.requests();
            batch.rules(1);
        }
    }

    private static List<byte[]> entries() {
        List<byte[]> entries = new ArrayList<>(List.of(EntryCodec.write(new Entry(1, 1, CONFIGURATION))));
        for (Request request : Samples.requests()) {
            byte[] encoded = Samples.encoded(request);
            ByteBuffer entry = ByteBuffer.allocate(RequestBatch.ENTRY_HEADER_BYTES + 17 + encoded.length);
            entry.position(RequestBatch.ENTRY_HEADER_BYTES).put((byte) 2).putInt(1); // the format, and one request
            entry.putInt(1 << 20).putInt(1 << 20).putInt(1 << 10).put(encoded); // three bounds of answers
            entries.add(EntryCodec.write(new Entry(1, 1, RequestBatch.ofEntry(entry.array()))));
        }
        return entries;
    }

    /** The fuzzer finds the other types, which are only numbers. */
    private static List<byte[]> messages() {
        Position last = new Position(0, 0);
        List<Entry> entries = List.of(
                new Entry(1, 1, CONFIGURATION), EntryCodec.read(2, entries().get(2)));
        return Stream.of(
                        new Message.VoteRequest(1, 2, 3, last, Message.VoteRequest.Purpose.ELECTION),
                        new Message.AppendRequest(1, 2, 3, last, entries, 1, 1))
                .map(message -> {
                    ByteBuf frame = Unpooled.buffer();
                    MessageCodec.write(0, message, frame);
                    return bytes(frame);
                })
                .toList();
    }
}
