package io.mandate.server.http.port;

import java.io.IOException;
import java.net.ConnectException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/**
 * Cleans up the file of a Unix domain socket. The file remains after its listener has ended, and would keep the next
 * listener from binding.
 */
final class SocketFile {
    private static final int TYPE_MASK = 0xF000;
    private static final int SOCKET = 0xC000;

    private SocketFile() {}

    /** Deletes the file at an address if it is a socket on which nobody listens. */
    static void deleteIfStale(UnixDomainSocketAddress address) throws IOException {
        Path file = address.getPath();
        if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS) || !isSocket(file)) {
            return;
        }
        try {
            SocketChannel.open(address).close();
        } catch (ConnectException nobodyListens) {
            Files.deleteIfExists(file);
        }
    }

    /**
     * Whether a file is a socket. Without Unix attributes, as on Windows, anything that is not a regular file, a
     * directory or a link counts as one.
     */
    static boolean isSocket(Path file) throws IOException {
        if (!file.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            return Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                    .isOther();
        }
        return ((int) Files.getAttribute(file, "unix:mode", LinkOption.NOFOLLOW_LINKS) & TYPE_MASK) == SOCKET;
    }
}
