package io.mandate.server.raft.transport;

import io.mandate.server.meter.TransportMeters;
import io.netty.buffer.ByteBuf;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Messages and calls between the members of a cluster, for all groups. Thread-safe unless stated otherwise. */
public interface PeerNetwork {
    /** Handles one kind of call. */
    interface CallHandler {
        /**
         * Handles one call. Called on the event loop: must not block.
         *
         * @throws IllegalArgumentException if the request is malformed
         */
        CompletableFuture<byte[]> handle(byte[] request);
    }

    /** Receives what other nodes {@linkplain #send send}. */
    interface MessageReceiver {
        /**
         * Reads the messages in a frame, on the event loop.
         *
         * @throws TransportException if they are malformed: the connection is then closed
         */
        void receive(long from, ByteBuf messages);
    }

    boolean isConnected(long member);

    /**
     * Returns the peer URLs to which a member had moved, if it has since connected from an earlier one. A data
     * directory there may be newer than the connected one.
     */
    default List<String> laterUrlsOf(long member) {
        return List.of();
    }

    /** The number of other members that are connected now. */
    int connected();

    /**
     * Ends the connections with all but these members, and connects to those that are new. Must be called on the event
     * loop.
     *
     * @param others the addresses of each, which are tried in turn
     */
    void changeMembers(Map<Long, List<InetSocketAddress>> others);

    /** Registers the handler of nodes that have no identity yet: see {@link JoinCall}. */
    void handleJoins(CallHandler handler);

    /** Registers the handler of one kind of call to a group. */
    void handle(int group, int kind, CallHandler handler);

    /**
     * Calls a group's handler on another node. Fails with {@link TransportException} if the node is not connected, the
     * connection is lost, the handler fails, or there is no response in time. Completes on the event loop.
     */
    CompletableFuture<byte[]> call(long member, int group, int kind, byte[] request, long timeoutMillis);

    /** An empty frame of messages. */
    ByteBuf frame();

    /**
     * Sends messages, which may be lost. Must be called on the event loop.
     *
     * @param messages a {@link #frame} to which they were added; released by this call
     * @return whether the member is connected and keeps up; otherwise nothing was sent
     */
    boolean send(long member, ByteBuf messages);

    TransportMeters meters();

    /** Gives up the connection to a member, so that its present addresses are tried. */
    default void reconnect(long member) {}
}
