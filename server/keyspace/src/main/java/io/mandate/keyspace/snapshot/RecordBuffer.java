package io.mandate.keyspace.snapshot;

import io.mandate.keyspace.codec.Sink;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Buffers encoded snapshot records until they are read. A large value is queued by reference, and {@link #advance}
 * copies it into the readable bytes one piece at a time, so the buffer never needs a copy of the whole value.
 */
final class RecordBuffer extends Sink {
    /** The bytes that can be read. */
    final Sink.Growing front = new Sink.Growing();

    private final Queue<byte[]> behind = new ArrayDeque<>();
    private int behindBytes;

    int size() {
        return front.size() + behindBytes;
    }

    /** Copies the next queued piece into {@link #front}; returns false if none is queued. */
    boolean advance() {
        byte[] next = behind.poll();
        if (next != null) {
            behindBytes -= next.length;
            front.octets(next);
        }
        return next != null;
    }

    @Override
    public void octet(int octet) {
        if (behindBytes == 0) {
            front.octet(octet);
        } else {
            piece(new byte[] {(byte) octet});
        }
    }

    @Override
    public void octets(byte[] array) {
        if (behindBytes == 0) {
            front.octets(array);
        } else {
            piece(array);
        }
    }

    @Override
    protected void piece(byte[] piece) {
        behind.add(piece);
        behindBytes += piece.length;
    }
}
