package io.mandate.keyspace.codec;

import io.mandate.keyspace.api.Bytes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BiConsumer;

/** Receives encoded data. {@link Size} only counts the bytes, so that one method both measures and writes a format. */
public abstract class Sink {
    public abstract void octet(int octet);

    public abstract void octets(byte[] array);

    /** Writes a number; small ones of either sign take few bytes (zigzag encoding, then seven bits a byte). */
    public final void number(long number) {
        long rest = (number << 1) ^ (number >> 63);
        while ((rest & ~0x7fL) != 0) {
            octet((int) ((rest & 0x7f) | 0x80));
            rest >>>= 7;
        }
        octet((int) rest);
    }

    public final void bytes(byte[] array) {
        number(array.length);
        octets(array);
    }

    public final void bytes(Bytes bytes) {
        if (bytes.hasPieces()) {
            number(bytes.size());
            bytes.sharedPieces().forEach(this::piece);
        } else {
            bytes(bytes.sharedArray());
        }
    }

    /**
     * Writes a piece of a large value. The array never changes, so a sink may keep a reference instead of copying it.
     */
    protected void piece(byte[] piece) {
        octets(piece);
    }

    final void flag(boolean flag) {
        octet(flag ? 1 : 0);
    }

    final void text(String text) {
        bytes(Bytes.utf8(text));
    }

    /** Writes an enum constant by its ordinal, so the order of the constants is part of the format. */
    final void choice(Enum<?> constant) {
        octet(index(constant));
    }

    @SuppressWarnings("EnumOrdinal") // the order is part of the format; tests read bytes of earlier releases
    static int index(Enum<?> constant) {
        return constant.ordinal();
    }

    final <T> void list(List<T> list, BiConsumer<? super T, Sink> each) {
        number(list.size());
        for (T element : list) {
            each.accept(element, this);
        }
    }

    /** Counts the bytes. */
    static final class Size extends Sink {
        private long size;

        public int size() {
            return Math.toIntExact(size);
        }

        long longSize() {
            return size;
        }

        @Override
        public void octet(int octet) {
            size++;
        }

        @Override
        public void octets(byte[] array) {
            size += array.length;
        }
    }

    /** Writes to a buffer, which must be large enough. */
    static final class Into extends Sink {
        private final ByteBuffer target;

        Into(ByteBuffer target) {
            this.target = target;
        }

        @Override
        public void octet(int octet) {
            target.put((byte) octet);
        }

        @Override
        public void octets(byte[] array) {
            target.put(array);
        }
    }

    /** Writes to an array that grows as needed; the space of dropped bytes is reused. */
    public static final class Growing extends Sink {
        private static final int SPARE_BYTES_MAX = 128 << 10;

        private byte[] array = new byte[1024];
        private int start;
        private int end;

        public int size() {
            return end - start;
        }

        /** The written bytes, without a copy; valid until the next write. */
        public ByteBuffer written() {
            return ByteBuffer.wrap(array, start, end - start);
        }

        public void clear() {
            start = 0;
            end = 0;
        }

        /** Reserves four bytes for {@link #setInt}; the returned position is valid until bytes are dropped. */
        public int reserveInt() {
            room(4);
            end += 4;
            return end - 4 - start;
        }

        public void setInt(int place, int value) {
            ByteBuffer.wrap(array).putInt(start + place, value);
        }

        /** Drops {@code size} bytes at the front. */
        public void drop(int size) {
            start += size;
        }

        public void octets(ByteBuffer source) {
            int size = source.remaining();
            room(size);
            source.get(array, end, size);
            end += size;
        }

        @Override
        public void octet(int octet) {
            room(1);
            array[end++] = (byte) octet;
        }

        @Override
        public void octets(byte[] source) {
            room(source.length);
            System.arraycopy(source, 0, array, end, source.length);
            end += source.length;
        }

        private void room(int size) {
            if (array.length - end >= size) {
                return;
            }
            int used = size();
            // Leave a quarter of the used size free, which keeps the total cost of copying linear. Doubling the array
            // would take four times the memory of the largest value.
            int needed = used + size + used / 4;
            byte[] larger = needed <= array.length ? array : new byte[needed + Math.min(needed, SPARE_BYTES_MAX)];
            System.arraycopy(array, start, larger, 0, used);
            array = larger;
            start = 0;
            end = used;
        }
    }
}
