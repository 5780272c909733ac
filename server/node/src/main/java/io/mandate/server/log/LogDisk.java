package io.mandate.server.log;

import java.io.IOException;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/**
 * The file operations that the log needs on its directory. It is an interface so that tests can simulate power
 * failures. Creating or deleting a file is durable after {@link #force} of the directory, and a file's content after an
 * fsync of the file.
 */
public interface LogDisk {
    /** The names of all files. */
    List<String> names() throws IOException;

    /** Creates a file that must not exist. */
    LogFile create(String name) throws IOException;

    LogFile open(String name) throws IOException;

    void delete(String name) throws IOException;

    void force() throws IOException;

    /** Creates a checksum for the records on this disk. */
    default Checksum checksum() {
        return new CRC32C();
    }
}
