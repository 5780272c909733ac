package io.mandate.election.guard.file;

import java.nio.ByteBuffer;

/**
 * One version of a guarded file, with its content. This class is immutable.
 *
 * @apiNote For applications.
 */
public final class FileVersion {
    private final long version;
    private final long token;
    private final FileContent content;

    FileVersion(long version, long token, FileContent content) {
        this.version = version;
        this.token = token;
        this.content = content;
    }

    /** Returns the version number, which is 1 after the first write and grows by 1 with each write. */
    public long version() {
        return version;
    }

    /** Returns the fencing token of the term that wrote this version, which is the largest token up to this version. */
    public long token() {
        return token;
    }

    /** Returns a copy of the content. */
    public byte[] bytes() {
        return content.bytes();
    }

    /** Returns a read-only view of the content, without copying it. */
    public ByteBuffer buffer() {
        return content.buffer();
    }

    /** Returns the content, decoded as UTF-8. Malformed bytes become U+FFFD. */
    public String text() {
        return content.text();
    }

    @Override
    public String toString() {
        return "version " + version + " (token " + token + ", " + content + ")";
    }
}
