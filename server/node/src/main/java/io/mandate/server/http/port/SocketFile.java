package io.mandate.server.http.port;

import java.io.IOException;
import java.net.ConnectException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/** The file of a Unix socket, which outlives its listener and then keeps the next one from listening. */
final class SocketFile {
    private static final int TYPE_MASK = 0xF000;
    private static final int SOCKET = 0xC000;

    private SocketFile() {}

    /** Deletes it if it is a socket on which nobody listens. */
    static void deleteIfStale(UnixDomainSocketAddress address) throws IOException {
        Path file = address.getPath();
        if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)
                || ((int) Files.getAttribute(file, "unix:mode", LinkOption.NOFOLLOW_LINKS) & TYPE_MASK) != SOCKET) {
            return;
        }
        try {
            SocketChannel.open(address).close();
        } catch (ConnectException nobodyListens) {
            Files.deleteIfExists(file);
        }
    }
}
