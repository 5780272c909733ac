package io.mandate.server.raft.host;

import io.mandate.raft.Message;
import io.mandate.server.raft.codec.MessageCodec;
import io.mandate.server.raft.transport.PeerNetwork;
import io.netty.buffer.ByteBuf;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Packs the messages of all groups into one frame for each member. Confined to the node's loop. */
final class PeerFrames {
    /**
     * A frame that reaches this size is sent before the iteration ends, so that the receiver can start working on it.
     */
    private static final int FRAME_BYTES = 1 << 20;

    private final PeerNetwork network;
    private final Map<Long, ByteBuf> frames = new HashMap<>();

    PeerFrames(PeerNetwork network) {
        this.network = network;
    }

    /** Adds a group's messages. A message is dropped, which Raft allows, if its receiver is not connected. */
    void add(int group, List<Message> messages) {
        for (Message message : messages) {
            add(group, message);
        }
    }

    private void add(int group, Message message) {
        long member = message.to();
        if (!network.isConnected(member)) {
            network.meters().sendFailed(member);
            return;
        }
        ByteBuf frame = frames.computeIfAbsent(member, first -> network.frame());
        MessageCodec.write(group, message, frame);
        if (frame.readableBytes() >= FRAME_BYTES) {
            frames.remove(member);
            network.send(member, frame);
        }
    }

    /** Sends what was added. */
    void flush() {
        if (!frames.isEmpty()) {
            frames.forEach(network::send);
            frames.clear();
        }
    }
}
