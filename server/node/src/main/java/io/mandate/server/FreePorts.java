package io.mandate.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds free loopback ports for nodes in tests and demonstrations. This class is thread-safe.
 *
 * <p>The ports are below the kernel's ephemeral range. A port from that range, as binding to port 0 returns it, could
 * be taken by any outgoing connection before the node starts or while it restarts.
 *
 * <p>Nothing listens on a port between its selection and the node's start, so other processes must not select it in
 * that time. Each process therefore reserves blocks of ports by keeping the first port of each block bound until it
 * exits, and returns the other ports in turn.
 *
 * @apiNote For applications.
 */
public final class FreePorts {
    /**
     * The lowest port used. Below it are well-known ports and, from 12000 on, those of Mandate's multi-process tests.
     */
    private static final int FIRST = 22_000;

    /**
     * The exclusive end of the ports used. The test kit's ports begin here, and Linux's default ephemeral range begins
     * at 32768.
     */
    private static final int END = 27_000;

    private static final int BLOCK_PORTS = 25;
    private static final int BLOCKS = (END - FIRST) / BLOCK_PORTS;

    /**
     * Once a process has reserved this many ports, it hands out its earliest ports again instead of reserving more, so
     * that other processes find free blocks.
     */
    private static final int RESERVED_PORTS_MAX = 400;

    /** Only keeps the sockets from being collected, which would close them. */
    @SuppressWarnings("ModifiedButNotUsed")
    private static final List<Socket> RESERVATIONS = new ArrayList<>();

    private static final List<Integer> RESERVED = new ArrayList<>();

    /** The index in {@link #RESERVED} of the next port. */
    private static int next;

    private FreePorts() {}

    /** Returns a port on which no process listens now. */
    public static int one() throws IOException {
        return find(1).get(0);
    }

    /**
     * Returns distinct ports on which no process listens now.
     *
     * @param count the number of ports, from 1 to 1,000
     * @throws IOException if there are not enough free ports
     */
    public static synchronized List<Integer> find(int count) throws IOException {
        if (count < 1 || count > 1_000) {
            throw new IllegalArgumentException("the number of ports, " + count + ", is not between 1 and 1000");
        }
        Set<Integer> found = new LinkedHashSet<>();
        int passedOver = 0;
        while (found.size() < count) {
            boolean allTried = passedOver >= RESERVED.size();
            if (next == RESERVED.size()) {
                boolean grown = (allTried || RESERVED.size() < RESERVED_PORTS_MAX) && reserveBlock();
                if (!grown && allTried) {
                    throw new IOException("no " + count + " ports between " + FIRST + " and " + (END - 1)
                            + " are free on loopback: see what listens there");
                }
                next = grown ? next : 0;
            }
            int port = RESERVED.get(next++);
            passedOver = isFree(port) && found.add(port) ? 0 : passedOver + 1;
        }
        return List.copyOf(found);
    }

    private static boolean reserveBlock() throws IOException {
        int begin = ThreadLocalRandom.current().nextInt(BLOCKS);
        for (int i = 0; i < BLOCKS; i++) {
            int first = FIRST + (begin + i) % BLOCKS * BLOCK_PORTS;
            // The socket is bound but does not listen, so it holds the port without accepting connections.
            Socket reservation = new Socket();
            try {
                reservation.setReuseAddress(false);
                reservation.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), first));
            } catch (IOException taken) {
                reservation.close();
                continue;
            }
            RESERVATIONS.add(reservation);
            for (int port = first + 1; port < first + BLOCK_PORTS; port++) {
                RESERVED.add(port);
            }
            return true;
        }
        return false;
    }

    private static boolean isFree(int port) {
        try {
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}
