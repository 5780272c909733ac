package io.mandate.server.backup.etcd;

import io.mandate.keyspace.api.MalformedDataException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.util.BitSet;
import java.util.function.LongConsumer;

/**
 * Reads the pages of a bbolt file. Each page may be read only once, so a corrupt tree with a cycle causes an error
 * instead of an endless loop. Not thread-safe.
 */
final class BoltPages {
    private static final int HEADER_PAGES = 2;

    /**
     * The largest tree node accepted, because a node is read into one array. Real nodes are far smaller: each has a few
     * values, and etcd advises against values above 10 MiB.
     */
    private static final long NODE_BYTES_MAX = 1L << 30;

    private final FileChannel file;
    private final LongConsumer progress;
    private final BoltHeader header;
    private final BitSet used = new BitSet();
    private long bytesRead;

    /** @param progress is told how many bytes have been read */
    BoltPages(FileChannel file, LongConsumer progress) throws IOException {
        this.file = file;
        this.progress = progress;
        // bbolt falls back to the other header if one is damaged, which would lose a transaction in silence.
        BoltHeader first = BoltHeader.of(read(0, BoltHeader.BYTES));
        BoltHeader second = BoltHeader.of(read(first.pageBytes(), BoltHeader.BYTES));
        this.header = second.transaction() > first.transaction() ? second : first;
        long present = Math.min(file.size() / header.pageBytes(), Integer.MAX_VALUE);
        if (header.pages() < HEADER_PAGES || header.pages() > present) {
            throw new MalformedDataException("it is cut off after " + present + " of " + header.pages() + " pages");
        }
    }

    /** The length of the database, without what follows it in the file. */
    long sizeBytes() {
        return header.pages() * header.pageBytes();
    }

    BoltPage root() throws IOException {
        return page(header.rootPage());
    }

    /** Reads a page, with the further ones into which it overflows. */
    BoltPage page(long number) throws IOException {
        String name = "page " + number;
        if (number < HEADER_PAGES || number >= header.pages()) {
            throw new MalformedDataException("a tree refers to " + name + " of " + header.pages());
        }
        long position = number * header.pageBytes();
        ByteBuffer start = read(position, BoltPage.HEADER_BYTES);
        if (start.getLong(0) != number) {
            throw new MalformedDataException(name + " has the number " + start.getLong(0));
        }
        long pages = 1 + Integer.toUnsignedLong(start.getInt(BoltPage.FURTHER_PAGES_AT));
        long pagesMax = Math.min(header.pages() - number, NODE_BYTES_MAX / header.pageBytes());
        if (pages > pagesMax) {
            throw new MalformedDataException(name + " spans " + pages + " pages, and at most " + pagesMax + " fit");
        }
        if (!used.get((int) number, (int) (number + pages)).isEmpty()) {
            throw new MalformedDataException(name + " is used twice");
        }
        used.set((int) number, (int) (number + pages));
        ByteBuffer bytes = read(position, (int) (pages * header.pageBytes()));
        bytesRead += bytes.limit();
        progress.accept(bytesRead);
        return new BoltPage(name, bytes);
    }

    private ByteBuffer read(long position, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        while (bytes.hasRemaining()) {
            if (file.read(bytes, position + bytes.position()) < 0) {
                throw new MalformedDataException("it is cut off after " + file.size() + " bytes");
            }
        }
        return bytes.flip();
    }
}
