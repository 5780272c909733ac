package io.mandate.testkit;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Allocates loopback ports for test servers, without collisions between test JVMs that run in parallel. Checking that a
 * port is free is not enough, because it stays unbound until its server starts. So each JVM reserves blocks of ports,
 * by keeping the first port of each block bound. Thread-safe.
 */
final class PortBlocks implements AutoCloseable {
    /** The lowest port. The range is below the ephemeral ports, which could be taken while a server restarts. */
    private static final int FIRST = 27_000;

    private static final int BLOCK_PORTS = 25;
    private static final int BLOCKS = 200;

    /**
     * The maximum number of blocks that one JVM reserves. It then reuses its oldest, and leaves the rest to other JVMs.
     */
    private static final int RESERVED_MAX = 20;

    private final Deque<Socket> reserved = new ArrayDeque<>();
    private int next = BLOCK_PORTS;

    /** A port on which nothing listens now. */
    synchronized int next() throws IOException {
        for (int tries = 0; tries < BLOCKS * BLOCK_PORTS; tries++) {
            if (next == BLOCK_PORTS) {
                reserved.addLast(reserved.size() < RESERVED_MAX ? reserve() : reserved.removeFirst());
                next = 1;
            }
            int port = reserved.getLast().getLocalPort() + next++;
            try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            } catch (BindException taken) {
                // The port is taken, so try the next one.
            }
        }
        throw exhausted();
    }

    private static Socket reserve() throws IOException {
        // Start at a random block, so that clients left over from a test that has just ended do not reach a new server.
        int begin = ThreadLocalRandom.current().nextInt(BLOCKS);
        for (int block = begin; block < begin + BLOCKS; block++) {
            Socket reservation = new Socket();
            try {
                reservation.setReuseAddress(false);
                reservation.bind(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), FIRST + block % BLOCKS * BLOCK_PORTS));
                return reservation;
            } catch (BindException taken) {
                reservation.close();
            }
        }
        throw exhausted();
    }

    private static IOException exhausted() {
        return new IOException("the loopback ports from " + FIRST + " to " + (FIRST + BLOCKS * BLOCK_PORTS - 1)
                + " are taken: end the tests and servers that use them");
    }

    @Override
    public synchronized void close() throws IOException {
        for (Socket reservation : reserved) {
            reservation.close();
        }
    }
}
