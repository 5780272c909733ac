package io.mandate.server.raft.codec;

import io.mandate.raft.Entry;
import io.mandate.raft.Message;
import io.mandate.raft.Message.Abstention;
import io.mandate.raft.Message.AppendRejection;
import io.mandate.raft.Message.AppendRequest;
import io.mandate.raft.Message.AppendResponse;
import io.mandate.raft.Message.ReadRequest;
import io.mandate.raft.Message.ReadResponse;
import io.mandate.raft.Message.RecoveryRequest;
import io.mandate.raft.Message.RecoveryResponse;
import io.mandate.raft.Message.RollbackCheck;
import io.mandate.raft.Message.SnapshotReceived;
import io.mandate.raft.Message.TimeoutNow;
import io.mandate.raft.Message.VoteRequest;
import io.mandate.raft.Message.VoteResponse;
import io.mandate.raft.Position;
import io.mandate.server.raft.transport.TransportException;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes the Raft messages between the members of a group. In a frame, messages follow each other in this
 * format:
 *
 * <pre>
 *   group (2) | type (1) | Raft term (8) | what the type has
 * </pre>
 *
 * The sender and the receiver are not encoded, because the connection identifies them.
 */
public final class MessageCodec {
    private static final int VOTE_REQUEST = 1;
    private static final int VOTE_RESPONSE = 2;
    private static final int APPEND_REQUEST = 3;
    private static final int APPEND_RESPONSE = 4;
    private static final int APPEND_REJECTION = 5;
    private static final int READ_REQUEST = 6;
    private static final int READ_RESPONSE = 7;
    private static final int TIMEOUT_NOW = 8;
    private static final int ABSTENTION = 9;
    private static final int ROLLBACK_CHECK = 10;
    private static final int RECOVERY_REQUEST = 11;
    private static final int RECOVERY_RESPONSE = 12;

    /** The purposes of a vote request. A purpose is encoded as its index in this list. */
    private static final List<VoteRequest.Purpose> PURPOSES =
            List.of(VoteRequest.Purpose.PRE_VOTE, VoteRequest.Purpose.ELECTION, VoteRequest.Purpose.TRANSFER);

    private MessageCodec() {}

    public static void write(int group, Message message, ByteBuf out) {
        out.writeShort(group);
        switch (message) {
            case AppendRequest request -> writeAppendRequest(request, begin(APPEND_REQUEST, message, out));
            case AppendResponse response -> writeAppendResponse(response, begin(APPEND_RESPONSE, message, out));
            case AppendRejection rejection -> {
                begin(APPEND_REJECTION, message, out).writeLong(rejection.requestedIndex());
                writePosition(rejection.lastPossible(), out);
                out.writeLong(rejection.round());
            }
            case ReadRequest request -> begin(READ_REQUEST, message, out).writeLong(request.ticket());
            case ReadResponse response ->
                begin(READ_RESPONSE, message, out).writeLong(response.ticket()).writeLong(response.index());
            case VoteRequest request -> {
                begin(VOTE_REQUEST, message, out).writeByte(PURPOSES.indexOf(request.purpose()));
                writePosition(request.last(), out);
            }
            case VoteResponse response ->
                begin(VOTE_RESPONSE, message, out)
                        .writeBoolean(response.preVote())
                        .writeBoolean(response.granted());
            case Abstention abstention -> begin(ABSTENTION, message, out).writeBoolean(abstention.preVote());
            case TimeoutNow _ -> begin(TIMEOUT_NOW, message, out);
            case RollbackCheck check -> {
                begin(ROLLBACK_CHECK, message, out).writeLong(check.member()).writeLong(check.seenTerm());
                writePosition(check.acknowledged(), out);
            }
            case RecoveryRequest(long nonce, AppendResponse response) -> {
                begin(RECOVERY_REQUEST, message, out).writeLong(nonce);
                writeAppendResponse(response, out);
            }
            case RecoveryResponse response -> {
                begin(RECOVERY_RESPONSE, message, out).writeLong(response.nonce());
                writePosition(response.last(), out);
            }
            case SnapshotReceived _ -> throw new AssertionError("snapshots are sent by calls: " + message);
        }
    }

    private static ByteBuf begin(int type, Message message, ByteBuf out) {
        return out.writeByte(type).writeLong(message.term());
    }

    private static void writePosition(Position position, ByteBuf out) {
        out.writeLong(position.index()).writeLong(position.term());
    }

    private static void writeAppendRequest(AppendRequest request, ByteBuf out) {
        writePosition(request.previous(), out);
        out.writeLong(request.committedIndex())
                .writeLong(request.round())
                .writeInt(request.entries().size());
        for (Entry entry : request.entries()) {
            byte[] bytes = EntryCodec.write(entry);
            out.writeInt(bytes.length).writeBytes(bytes);
        }
    }

    private static void writeAppendResponse(AppendResponse response, ByteBuf out) {
        out.writeLong(response.requestedIndex())
                .writeLong(response.matchIndex())
                .writeLong(response.round())
                .writeBoolean(response.wantsCommits());
    }

    /**
     * Reads a message whose group number the caller has already read.
     *
     * @throws TransportException if the message is malformed or of an unknown type
     */
    public static Message read(long from, long to, ByteBuf in) {
        try {
            int type = in.readUnsignedByte();
            long term = in.readLong();
            return switch (type) {
                case VOTE_REQUEST -> {
                    VoteRequest.Purpose purpose = PURPOSES.get(in.readUnsignedByte());
                    yield new VoteRequest(from, to, term, readPosition(in), purpose);
                }
                case VOTE_RESPONSE -> new VoteResponse(from, to, term, in.readBoolean(), in.readBoolean());
                case APPEND_REQUEST -> readAppendRequest(from, to, term, in);
                case APPEND_RESPONSE -> readAppendResponse(from, to, term, in);
                case APPEND_REJECTION ->
                    new AppendRejection(from, to, term, in.readLong(), readPosition(in), in.readLong());
                case READ_REQUEST -> new ReadRequest(from, to, term, in.readLong());
                case READ_RESPONSE -> new ReadResponse(from, to, term, in.readLong(), in.readLong());
                case TIMEOUT_NOW -> new TimeoutNow(from, to, term);
                case ABSTENTION -> new Abstention(from, to, term, in.readBoolean());
                case ROLLBACK_CHECK ->
                    new RollbackCheck(from, to, term, in.readLong(), in.readLong(), readPosition(in));
                case RECOVERY_REQUEST -> new RecoveryRequest(in.readLong(), readAppendResponse(from, to, term, in));
                case RECOVERY_RESPONSE -> new RecoveryResponse(from, to, term, in.readLong(), readPosition(in));
                default -> throw new TransportException("a message of the unknown type " + type);
            };
        } catch (IndexOutOfBoundsException | IllegalArgumentException malformed) {
            throw new TransportException("a malformed message: " + malformed.getMessage());
        }
    }

    private static AppendResponse readAppendResponse(long from, long to, long term, ByteBuf in) {
        return new AppendResponse(from, to, term, in.readLong(), in.readLong(), in.readLong(), in.readBoolean());
    }

    private static Position readPosition(ByteBuf in) {
        return new Position(in.readLong(), in.readLong());
    }

    private static AppendRequest readAppendRequest(long from, long to, long term, ByteBuf in) {
        Position previous = readPosition(in);
        long committedIndex = in.readLong();
        long round = in.readLong();
        int count = in.readInt();
        if (count < 0 || count > in.readableBytes() / EntryCodec.HEADER_BYTES) {
            throw new TransportException(
                    "a message announces " + count + " entries, but has " + in.readableBytes() + " bytes left");
        }
        List<Entry> entries = new ArrayList<>(count);
        long lastTerm = previous.term();
        for (int i = 1; i <= count; i++) {
            int length = in.readInt();
            if (length < 0 || length > in.readableBytes()) {
                throw new TransportException(
                        "an entry announces " + length + " bytes, but the message has " + in.readableBytes() + " left");
            }
            byte[] bytes = new byte[length];
            in.readBytes(bytes);
            Entry entry = EntryCodec.read(previous.index() + i, bytes);
            if (entry.term() < lastTerm || entry.term() > term) {
                throw new TransportException("an entry of term " + entry.term() + " after one of " + lastTerm
                        + ", in a message of term " + term);
            }
            lastTerm = entry.term();
            entries.add(entry);
        }
        return new AppendRequest(from, to, term, previous, entries, committedIndex, round);
    }
}
