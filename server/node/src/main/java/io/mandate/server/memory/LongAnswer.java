package io.mandate.server.memory;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A response that is too large to build in memory, and consists of one or more {@link LongMessage}s. A service sends
 * this object in place of a protobuf response, and the transport encodes it in pieces, as fast as the client reads.
 * Once it is sent or aborted it drops its messages, so a client that does not read cannot keep their data in memory.
 * Thread-safe, but only one thread at a time may encode.
 */
public final class LongAnswer {

    /** Writes one piece. The parent of an outermost message is null. */
    public interface Encoder {
        /** Writes all that comes before the elements of a message, which is an element of its parent. */
        void open(@Nullable LongMessage parent, int index, LongMessage message) throws IOException;

        /** Writes an element that is not long. */
        void element(LongMessage parent, int index, Object element) throws IOException;

        /** Writes all that comes after the elements of a message. */
        void close(@Nullable LongMessage parent, LongMessage message) throws IOException;
    }

    /** A message that is open, and its next element. */
    private static final class Position {
        final LongMessage message;
        int index;

        Position(LongMessage message) {
            this.message = message;
        }
    }

    private static final class Content {
        final List<LongMessage> messages;
        final Deque<Position> innermostFirst = new ArrayDeque<>();
        int index;

        Content(List<LongMessage> messages) {
            this.messages = messages;
        }
    }

    private final Executor executor;
    private final Runnable advanced;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile @Nullable Content content;
    private volatile @Nullable String failure;

    /**
     * Creates an answer.
     *
     * @param messages one, or several for a stream
     * @param executor for the encoding, which must not delay the node's loop
     * @param advanced is run whenever the client has room for a piece
     */
    public LongAnswer(List<LongMessage> messages, Executor executor, Runnable advanced) {
        this.content = new Content(messages);
        this.executor = executor;
        this.advanced = advanced;
    }

    public Executor executor() {
        return executor;
    }

    /** The messages of the answer; empty once it has been sent or aborted. */
    public List<LongMessage> messages() {
        Content present = content;
        return present == null ? List.of() : present.messages;
    }

    /** Notes that the client reads. */
    public void advanced() {
        advanced.run();
    }

    /**
     * Encodes one element, or the beginning or the end of a message; returns whether more follows. What was encoded
     * must be dropped if there is a {@link #failure} afterwards.
     */
    public boolean encodeNext(Encoder encoder) throws IOException {
        Content rest = content;
        if (rest == null) {
            return false;
        }
        Deque<Position> open = rest.innermostFirst;
        Position at = open.peek();
        if (at == null) {
            LongMessage message = rest.messages.get(rest.index);
            encoder.open(null, rest.index++, message);
            open.push(new Position(message));
        } else if (at.index == at.message.elements().size()) {
            open.pop();
            Position parent = open.peek();
            encoder.close(parent == null ? null : parent.message, at.message);
        } else {
            Object element = at.message.elements().get(at.index);
            if (element instanceof LongMessage nested) {
                encoder.open(at.message, at.index++, nested);
                open.push(new Position(nested));
            } else {
                encoder.element(at.message, at.index++, element);
            }
        }
        return !open.isEmpty() || rest.index < rest.messages.size();
    }

    /** Ends the answer, which the transport has taken completely. */
    public void sent() {
        end(null);
    }

    /** Ends the answer before it is sent. No effect if it has ended. */
    public void abort(String reason) {
        end(reason);
    }

    private void end(@Nullable String reason) {
        synchronized (this) {
            if (content == null) {
                return;
            }
            failure = reason;
            content = null;
        }
        ended.complete(null);
    }

    /** Why the answer was aborted; null if it was not. */
    public @Nullable String failure() {
        return failure;
    }

    /** Completes when the answer is sent or aborted, on any thread. */
    public CompletionStage<Void> ended() {
        return ended;
    }
}
