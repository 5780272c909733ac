package io.mandate.server.raft.proposal;

import io.mandate.keyspace.api.AnswerBound;
import io.mandate.keyspace.api.AnswerRules;
import io.mandate.keyspace.api.MalformedDataException;
import io.mandate.keyspace.api.Request;
import io.mandate.keyspace.codec.RequestCodec;
import io.mandate.raft.Command;
import io.mandate.server.memory.AnswerLimits;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Several client writes that are encoded together, as one Raft log entry or as one call from a follower to the leader.
 * The first byte is the format, 1 or 2. Sizes are in bytes:
 *
 * <pre>
 *   1 (1) | count (4) | requests
 *   2 (1) | count (4) | bound of an answer (4) | bound of kept answers (4) | for each request: its bound (4) | request
 * </pre>
 *
 * A node writes format 2. It reads format 1 too, which stored logs have, and which a node of release 59c33af1 sends
 * until it has reached every member. A new command, or a changed one, needs a new format and a new version of the peer
 * protocol, so that no member has an entry in its log that it cannot read.
 *
 * <p>Format 2 adds size limits (bounds) for responses. A write whose response is too large is refused, and all replicas
 * must decide alike although their heaps differ, so the limits are part of the entry. The two in the header are the
 * leader's. Each request also has the {@link AnswerBound} of the node that will answer the client, which is negated if
 * that node would retry with a higher one.
 *
 * <p>On the node that proposed it, a batch keeps its {@link Proposal} objects, so it is applied without decoding.
 */
public final class RequestBatch implements Command {
    /**
     * Requests in one batch: enough that the cost of an entry is negligible, few enough that it is applied within a few
     * milliseconds.
     */
    static final int REQUESTS_MAX = 512;

    /** Bytes in one batch, unless a single request is larger. */
    static final int BYTES_MAX = 1 << 20;

    /**
     * The bytes reserved in front of a batch for the term and the kind of its log entry, so that building the entry
     * needs no copy.
     */
    public static final int ENTRY_HEADER_BYTES = 8 + 1;

    private static final int HEADER_BYTES = 1 + 4;

    /** The format that is written, which is the highest that is read. */
    private static final int FORMAT = 2;

    /** The first format that has bounds. */
    private static final int BOUNDED_FORMAT = 2;

    private static final int BOUNDS_BYTES = 4 + 4;

    /** Converts a decoded request and its encoded size to the caller's type. */
    public interface Decoded<T> {
        T of(Request request, int bytes);
    }

    private final byte[] entry;
    private List<Proposal> proposals;

    private RequestBatch(byte[] entry, List<Proposal> proposals) {
        this.entry = entry;
        this.proposals = proposals;
    }

    static RequestBatch of(List<Proposal> proposals, AnswerLimits limits) {
        int bytes = ENTRY_HEADER_BYTES + HEADER_BYTES + BOUNDS_BYTES;
        for (Proposal proposal : proposals) {
            bytes += Integer.BYTES + proposal.bytes;
        }
        ByteBuffer entry = ByteBuffer.allocate(bytes);
        entry.position(ENTRY_HEADER_BYTES).put((byte) FORMAT).putInt(proposals.size());
        entry.putInt(limits.writeBytesMax()).putInt(limits.keptBytesMax());
        for (Proposal proposal : proposals) {
            AnswerBound bound = proposal.request.answerBound();
            entry.putInt(bound.isLast() ? bound.bytes() : -bound.bytes());
            RequestCodec.write(proposal.request, entry);
        }
        return new RequestBatch(entry.array(), proposals);
    }

    /**
     * Whether an encoded batch has bounds for answers. The buffer must be at the start of a readable batch, after the
     * entry's header, and is not changed.
     */
    private static boolean hasBounds(ByteBuffer bytes) {
        return (bytes.get(bytes.position()) & 0xff) >= BOUNDED_FORMAT;
    }

    /**
     * The rules by which the requests must be applied.
     *
     * @param awaitedBytesMax the largest answer that this node builds if the batch has no bounds; 0 if nobody here
     *     waits for the answers
     */
    public AnswerRules rules(long awaitedBytesMax) {
        ByteBuffer bytes = encoded();
        if (!hasBounds(bytes)) {
            return AnswerRules.local(awaitedBytesMax, awaitedBytesMax > 0);
        }
        bytes.position(bytes.position() + HEADER_BYTES);
        return new AnswerRules(bytes.getInt(), bytes.getInt(), true, awaitedBytesMax > 0);
    }

    /** Wraps the bytes of a log entry, in the format of {@code EntryCodec}, without decoding the requests. */
    public static RequestBatch ofEntry(byte[] entry) {
        return new RequestBatch(entry, List.of());
    }

    /** Returns the bytes of the log entry. The caller fills in the term and the kind at their start. */
    public byte[] entry() {
        return entry;
    }

    @Override
    public int bytes() {
        return entry.length;
    }

    /** The batch without the header of an entry. */
    public ByteBuffer encoded() {
        return ByteBuffer.wrap(entry, ENTRY_HEADER_BYTES, entry.length - ENTRY_HEADER_BYTES);
    }

    /** The requests that wait for their outcomes on this node. */
    public List<Proposal> proposals() {
        return proposals;
    }

    /**
     * Forgets the proposals, whose outcomes are known now. The entry stays in memory for some time, for members that
     * lack it.
     */
    public void completed() {
        proposals = List.of();
    }

    /**
     * The requests, which are decoded unless this node has proposed them.
     *
     * @throws UnreadableBatchException if this release cannot read the batch
     */
    public List<Request> requests() {
        if (proposals.isEmpty()) {
            return decode(encoded(), (request, bytes) -> request);
        }
        List<Request> requests = new ArrayList<>(proposals.size());
        for (Proposal proposal : proposals) {
            requests.add(proposal.request);
        }
        return requests;
    }

    /** Returns why this release cannot read a batch, as far as its header shows; does not change the buffer. */
    public static Optional<String> rejectionReason(ByteBuffer bytes) {
        if (bytes.remaining() < HEADER_BYTES) {
            return Optional.of("a batch of " + bytes.remaining() + " bytes");
        }
        int format = bytes.get(bytes.position()) & 0xff;
        if (format < 1 || format > FORMAT) {
            return Optional.of("a batch of format " + format + ", this release reads formats up to " + FORMAT
                    + ": run the release that wrote it, or a newer one");
        }
        int count = bytes.getInt(bytes.position() + 1);
        if (count < 1 || count > REQUESTS_MAX) {
            return Optional.of("a batch of " + count + " requests, expected 1 to " + REQUESTS_MAX);
        }
        if (hasBounds(bytes) && bytes.remaining() < HEADER_BYTES + BOUNDS_BYTES) {
            return Optional.of("a batch of format " + format + " without its bounds");
        }
        return Optional.empty();
    }

    /**
     * Decodes a batch without the header of an entry.
     *
     * @throws UnreadableBatchException if this release cannot read the batch
     */
    public static <T> List<T> decode(ByteBuffer bytes, Decoded<T> decoded) {
        rejectionReason(bytes).ifPresent(reason -> {
            throw new UnreadableBatchException(reason);
        });
        boolean bounded = hasBounds(bytes);
        bytes.get();
        int count = bytes.getInt();
        bytes.position(bytes.position() + (bounded ? BOUNDS_BYTES : 0));
        List<T> requests = new ArrayList<>(count);
        try {
            for (int i = 0; i < count; i++) {
                AnswerBound bound = bounded ? bound(bytes) : AnswerBound.NONE;
                int start = bytes.position();
                Request request = RequestCodec.read(bytes).with(bound);
                requests.add(decoded.of(request, bytes.position() - start));
            }
        } catch (MalformedDataException | IllegalArgumentException malformed) {
            throw new UnreadableBatchException(
                    "request " + requests.size() + " of a batch of " + count + ": " + malformed.getMessage());
        }
        if (bytes.hasRemaining()) {
            throw new UnreadableBatchException(bytes.remaining() + " bytes after a batch of " + count + " requests");
        }
        return requests;
    }

    private static AnswerBound bound(ByteBuffer bytes) {
        if (bytes.remaining() < Integer.BYTES) {
            throw new IllegalArgumentException("the size limit of its answer is missing");
        }
        int bound = bytes.getInt();
        return bound == AnswerBound.NONE.bytes() ? AnswerBound.NONE : new AnswerBound(Math.abs(bound), bound > 0);
    }
}
