package io.mandate.server.raft.transport;

/** Notified of connections to other nodes, on a single thread of the transport, which it may block. */
public interface PeerListener {

    /** The handshake with the member has succeeded. */
    default void connected(long member) {}

    /** An established connection was lost. */
    default void connectionLost(long member) {}

    /** The member's host responds, but no process listens on its port: the node is dead. */
    default void portClosed(long member) {}

    /** The member, or this node, has rejected the connection. */
    default void refused(long member, String reason) {}

    /** A member has rejected the connection, because this node was removed from the cluster. */
    default void removed(String reason) {}

    /** A member has rejected the connection, because this node runs on a copy of another node's disk. */
    default void refusedAsCopy(String reason) {}
}
