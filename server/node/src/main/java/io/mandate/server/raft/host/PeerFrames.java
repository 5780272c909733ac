package io.mandate.server.raft.host;

import io.mandate.raft.Message;
import io.mandate.raft.Message.AppendRequest;
import io.mandate.raft.Message.AppendResponse;
import io.mandate.server.meter.Histogram;
import io.mandate.server.raft.NodeLoop;
import io.mandate.server.raft.codec.MessageCodec;
import io.mandate.server.raft.transport.PeerNetwork;
import io.mandate.server.raft.transport.PeerVersions;
import io.netty.buffer.ByteBuf;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Packs the messages of all groups into one frame for each member, and measures the round trips of the heartbeats among
 * them. Confined to the node's loop.
 */
final class PeerFrames {
    /** A larger frame is sent before the turn ends: the receiver can begin with it. */
    private static final int FRAME_BYTES = 1 << 20;

    /** The last heartbeat to a member, whose response is awaited. */
    private record Heartbeat(long previousIndex, long sentNanos) {}

    private final PeerNetwork network;
    private final NodeLoop loop;
    private final Map<Long, ByteBuf> frames = new HashMap<>();
    private final Map<Long, Heartbeat> heartbeats = new HashMap<>();

    PeerFrames(PeerNetwork network, NodeLoop loop) {
        this.network = network;
        this.loop = loop;
    }

    /** Adds a group's messages. Those that a member cannot get, or cannot read, are lost, which Raft allows. */
    void add(int group, List<Message> messages) {
        for (Message message : messages) {
            add(group, message);
        }
    }

    private void add(int group, Message message) {
        long member = message.to();
        if (!network.isConnected(member)) {
            if (message instanceof AppendRequest) {
                network.meters().heartbeatFailed();
            }
            return;
        }
        if (MessageCodec.needsVersion3(message) && network.versionWith(member) < PeerVersions.V3) {
            return;
        }
        if (message instanceof AppendRequest request && request.entries().isEmpty()) {
            heartbeats.put(member, new Heartbeat(request.previous().index(), loop.nanoTime()));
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

    /** Notes the round trip if the response answers the last heartbeat to its sender. */
    void answered(AppendResponse response, long nowNanos) {
        Heartbeat heartbeat = heartbeats.get(response.from());
        Histogram roundTrips = network.meters().roundTrips().get(response.from());
        if (heartbeat != null && roundTrips != null && heartbeat.previousIndex() == response.requestedIndex()) {
            heartbeats.remove(response.from());
            roundTrips.observeNanos(nowNanos - heartbeat.sentNanos());
        }
    }
}
