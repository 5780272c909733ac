package com.example.shop;

import io.mandate.server.FreePorts;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The network between the nodes: a TCP relay in front of each of their ports, Pekko's and Mandate's alike. A partition
 * holds back all bytes to and from one node, and delivers them when it heals, as TCP does.
 */
final class Network implements AutoCloseable {
    private static final int GREETING_BYTES_MAX = 4096;

    private final List<ServerSocket> relays = new ArrayList<>();
    private final Map<Integer, Integer> portsBehind = new ConcurrentHashMap<>();
    private final Map<String, String> nodesByMark = new ConcurrentHashMap<>();
    private String isolated = "";

    /** Returns a port at which the others reach the node. The node itself listens {@link #behind} it. */
    int openPort(String node) throws IOException {
        ServerSocket relay = new ServerSocket(FreePorts.one(), 0, InetAddress.getLoopbackAddress());
        relays.add(relay);
        portsBehind.put(relay.getLocalPort(), FreePorts.one());
        inBackground(() -> {
            while (!relay.isClosed()) {
                Socket caller = relay.accept();
                inBackground(() -> connect(caller, node));
            }
        });
        return relay.getLocalPort();
    }

    int behind(int port) {
        return portsBehind.get(port);
    }

    /** All callers have the same IP address, so a relay knows a node by a mark in its first bytes, in ISO 8859-1. */
    void recognize(String node, String mark) {
        nodesByMark.put(mark, node);
    }

    synchronized void cutOff(String node) {
        isolated = node;
    }

    synchronized void heal() {
        isolated = "";
        notifyAll();
    }

    private synchronized void awaitRoute(List<String> ends) throws InterruptedException {
        while (ends.contains(isolated)) {
            wait();
        }
    }

    private void connect(Socket caller, String node) throws IOException, InterruptedException {
        try (caller;
                Socket callee = new Socket(caller.getLocalAddress(), behind(caller.getLocalPort()))) {
            InputStream requests = new BufferedInputStream(caller.getInputStream());
            List<String> ends = List.of(sender(requests), node);
            inBackground(() -> pass(callee.getInputStream(), caller, ends));
            pass(requests, callee, ends);
        }
    }

    /** Passes nothing on before it knows the sender, so no connection gets around a partition. */
    private String sender(InputStream requests) throws IOException {
        requests.mark(GREETING_BYTES_MAX);
        StringBuilder greeting = new StringBuilder();
        for (int next; greeting.length() < GREETING_BYTES_MAX && (next = requests.read()) >= 0; ) {
            greeting.append((char) next);
            for (Map.Entry<String, String> mark : nodesByMark.entrySet()) {
                if (greeting.indexOf(mark.getKey()) >= 0) {
                    requests.reset();
                    return mark.getValue();
                }
            }
        }
        throw new EOFException("the caller is none of the nodes");
    }

    private void pass(InputStream from, Socket to, List<String> ends) throws IOException, InterruptedException {
        try (to) {
            to.setTcpNoDelay(true);
            byte[] buffer = new byte[8192];
            for (int bytes = from.read(buffer); bytes >= 0; bytes = from.read(buffer)) {
                awaitRoute(ends);
                to.getOutputStream().write(buffer, 0, bytes);
            }
            awaitRoute(ends);
        }
    }

    private interface Task {
        void run() throws IOException, InterruptedException;
    }

    private static void inBackground(Task task) {
        Thread thread = new Thread(() -> {
            try {
                task.run();
            } catch (IOException | InterruptedException closed) {
                // The connection is over. Its node opens another if it needs one.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        for (ServerSocket relay : relays) {
            relay.close();
        }
    }
}
