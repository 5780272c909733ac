package io.mandate.server.backup.etcd;

import io.mandate.keyspace.api.MalformedDataException;
import java.nio.ByteBuffer;

/**
 * One of the two pages at the start of a bbolt file, each of which describes the file after a transaction.
 *
 * @param rootPage the root of the tree that lists the buckets
 * @param pages the length of the database
 */
record BoltHeader(int pageBytes, long rootPage, long pages, long transaction) {
    static final int BYTES = 80;
    static final int MAGIC = 0xED0CDAED;
    static final int MAGIC_AT = 16;

    private static final int VERSION = 2;
    private static final int VERSION_AT = 20;
    private static final int PAGE_BYTES_AT = 24;
    private static final int ROOT_PAGE_AT = 32;
    private static final int PAGES_AT = 56;
    private static final int TRANSACTION_AT = 64;
    private static final int CHECKSUM_AT = 72;

    /**
     * The smallest page size accepted. bbolt uses the memory page size of the machine that made the file, which is 4 to
     * 64 KiB on current machines.
     */
    private static final int PAGE_BYTES_MIN = 512;

    private static final int PAGE_BYTES_MAX = 1 << 24;

    private static final long FNV_BASIS = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    static BoltHeader of(ByteBuffer page) {
        if (page.getInt(MAGIC_AT) != MAGIC || page.getLong(CHECKSUM_AT) != checksum(page)) {
            throw new MalformedDataException("one of its two headers is damaged");
        }
        if (page.getInt(VERSION_AT) != VERSION) {
            throw new UnknownContentException("version " + page.getInt(VERSION_AT) + " of bbolt's format");
        }
        int pageBytes = page.getInt(PAGE_BYTES_AT);
        if (pageBytes < PAGE_BYTES_MIN || pageBytes > PAGE_BYTES_MAX) {
            throw new MalformedDataException(
                    "its pages have " + pageBytes + " bytes, not " + PAGE_BYTES_MIN + " to " + PAGE_BYTES_MAX);
        }
        return new BoltHeader(
                pageBytes, page.getLong(ROOT_PAGE_AT), page.getLong(PAGES_AT), page.getLong(TRANSACTION_AT));
    }

    /** FNV-1a with 64 bits. */
    static long checksum(ByteBuffer page) {
        long hash = FNV_BASIS;
        for (int at = MAGIC_AT; at < CHECKSUM_AT; at++) {
            hash = (hash ^ Byte.toUnsignedInt(page.get(at))) * FNV_PRIME;
        }
        return hash;
    }
}
