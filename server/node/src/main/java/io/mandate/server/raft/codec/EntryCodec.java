package io.mandate.server.raft.codec;

import io.mandate.raft.Command;
import io.mandate.raft.Configuration;
import io.mandate.raft.Entry;
import io.mandate.raft.HardState;
import io.mandate.raft.Position;
import io.mandate.raft.TermStart;
import io.mandate.server.raft.Members;
import io.mandate.server.raft.proposal.RequestBatch;
import io.mandate.server.raft.proposal.UnreadableBatchException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes Raft log entries, in the same format on disk and in messages:
 *
 * <pre>
 *   Raft term (8) | kind (1) | content
 * </pre>
 */
public final class EntryCodec {
    static final int HEADER_BYTES = RequestBatch.ENTRY_HEADER_BYTES;

    private static final byte BATCH = 1;
    private static final byte TERM_START = 2;
    private static final byte CONFIGURATION = 3;

    private static final int POSITION_BYTES = 2 * Long.BYTES;
    private static final int POSSIBLY_LOST_OFFSET = 2 * Long.BYTES;
    private static final int ACKNOWLEDGED_OFFSET = POSSIBLY_LOST_OFFSET + POSITION_BYTES;
    private static final int COMMITTED_OFFSET = ACKNOWLEDGED_OFFSET + POSITION_BYTES;

    private EntryCodec() {}

    public static byte[] write(Entry entry) {
        return switch (entry.content()) {
            case RequestBatch batch -> {
                // Fills in the batch's own header. An entry's term never changes, so doing this again is harmless.
                ByteBuffer.wrap(batch.entry()).putLong(entry.term()).put(BATCH);
                yield batch.entry();
            }
            case Configuration configuration -> {
                ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + configurationBytes(configuration))
                        .putLong(entry.term())
                        .put(CONFIGURATION);
                writeConfiguration(configuration, bytes);
                yield bytes.array();
            }
            case TermStart _ ->
                ByteBuffer.allocate(HEADER_BYTES)
                        .putLong(entry.term())
                        .put(TERM_START)
                        .array();
            case Command other -> throw new AssertionError("a command that is no batch: " + other);
        };
    }

    /**
     * Decodes an entry. If it holds a batch of requests, only the batch's header is checked.
     *
     * @throws UnreadableBatchException if this release cannot read it
     */
    public static Entry read(long index, byte[] entry) {
        ByteBuffer bytes = ByteBuffer.wrap(entry);
        if (entry.length < HEADER_BYTES) {
            throw new UnreadableBatchException("an entry of " + entry.length + " bytes");
        }
        long term = bytes.getLong();
        byte kind = bytes.get();
        return switch (kind) {
            case BATCH -> {
                RequestBatch.rejectionReason(bytes).ifPresent(reason -> {
                    throw new UnreadableBatchException(reason);
                });
                yield new Entry(index, term, RequestBatch.ofEntry(entry));
            }
            case TERM_START -> new Entry(index, term, TermStart.INSTANCE);
            case CONFIGURATION -> new Entry(index, term, readConfiguration(bytes));
            default -> throw new UnreadableBatchException("an entry of kind " + kind);
        };
    }

    static int configurationBytes(Configuration configuration) {
        return 2
                + Long.BYTES * configuration.members().size()
                + Members.of(configuration).bytes();
    }

    /**
     * Writes a configuration: the number of voters and the number of learners (one byte each), their ids, and the
     * cluster's {@link Members}.
     */
    public static void writeConfiguration(Configuration configuration, ByteBuffer bytes) {
        bytes.put((byte) configuration.voters().size())
                .put((byte) configuration.learners().size());
        configuration.members().forEach(bytes::putLong);
        Members.of(configuration).write(bytes);
    }

    /**
     * Reads a configuration from its bytes.
     *
     * @throws UnreadableBatchException if the bytes are not a valid configuration
     */
    public static Configuration readConfiguration(ByteBuffer bytes) {
        int voters = bytes.remaining() < 2 ? -1 : bytes.get();
        int learners = bytes.hasRemaining() ? bytes.get() : -1;
        if (voters < 0 || learners < 0 || bytes.remaining() < Long.BYTES * (voters + learners)) {
            throw new UnreadableBatchException("a configuration of " + voters + " voters and " + learners
                    + " learners in " + bytes.remaining() + " bytes");
        }
        try {
            Configuration configuration = new Configuration(readMembers(voters, bytes), readMembers(learners, bytes));
            Members members = Members.read(bytes);
            return members.equals(Members.NONE) ? configuration : configuration.with(members);
        } catch (IllegalArgumentException malformed) {
            throw new UnreadableBatchException("a configuration with " + malformed.getMessage());
        }
    }

    private static List<Long> readMembers(int count, ByteBuffer bytes) {
        List<Long> members = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            members.add(bytes.getLong());
        }
        return members;
    }

    /** Encodes a note (see {@link #writeNote}) that has only a hard state. */
    public static byte[] writeHardState(HardState hardState) {
        return writeNote(hardState, Position.ZERO, 0);
    }

    /**
     * Encodes a group's note, which is the state that the log keeps for the group beside its entries. A position is an
     * index (8) and a term (8). Format 2 of the log lacks both positions, and formats 2 and 3 lack the committed index.
     *
     * <pre>
     *   Raft term (8) | vote (8) | last possibly lost position | position that all members have acknowledged |
     *   committed index (8)
     * </pre>
     */
    public static byte[] writeNote(HardState hardState, Position acknowledgedByAll, long committedIndex) {
        return ByteBuffer.allocate(COMMITTED_OFFSET + Long.BYTES)
                .putLong(hardState.term())
                .putLong(hardState.vote())
                .putLong(hardState.possiblyLost().index())
                .putLong(hardState.possiblyLost().term())
                .putLong(acknowledgedByAll.index())
                .putLong(acknowledgedByAll.term())
                .putLong(committedIndex)
                .array();
    }

    public static HardState readHardState(byte[] note) {
        ByteBuffer bytes = ByteBuffer.wrap(note);
        return note.length == 0
                ? HardState.FIRST
                : new HardState(bytes.getLong(), bytes.getLong(), readPosition(note, POSSIBLY_LOST_OFFSET));
    }

    public static Position readAcknowledgedByAll(byte[] note) {
        return readPosition(note, ACKNOWLEDGED_OFFSET);
    }

    public static long readCommittedIndex(byte[] note) {
        return note.length <= COMMITTED_OFFSET ? 0 : ByteBuffer.wrap(note).getLong(COMMITTED_OFFSET);
    }

    private static Position readPosition(byte[] note, int offset) {
        ByteBuffer bytes = ByteBuffer.wrap(note);
        return note.length <= offset
                ? Position.ZERO
                : new Position(bytes.getLong(offset), bytes.getLong(offset + Long.BYTES));
    }
}
