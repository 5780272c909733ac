package io.mandate.server.metrics;

import io.mandate.server.meter.Labels;
import io.mandate.server.meter.TextMetrics;
import io.mandate.server.meter.TransportMeters;
import io.mandate.server.meter.TransportMeters.Peer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** etcd's metrics of the connections to the other members, with a series for each of them. */
final class PeerMetrics {
    private final TransportMeters meters;

    private PeerMetrics(TransportMeters meters) {
        this.meters = meters;
    }

    static void addTo(TextMetrics metrics, TransportMeters meters, long self) {
        PeerMetrics peers = new PeerMetrics(meters);
        Labels local = Labels.of("Local", Long.toHexString(self));
        metrics.counters(
                "etcd_network_peer_sent_bytes_total",
                "Bytes sent to another member.",
                () -> peers.withUnknown("To", Peer::sentBytes));
        metrics.counters(
                "etcd_network_peer_received_bytes_total",
                "Bytes received from another member.",
                () -> peers.withUnknown("From", Peer::receivedBytes));
        metrics.counters(
                "etcd_network_peer_sent_failures_total",
                "Messages to another member that could not be sent.",
                () -> peers.withUnknown("To", Peer::failedSends));
        metrics.gauges(
                "etcd_network_active_peers",
                "Whether another member is connected.",
                () -> peers.each(local, "Remote", peer -> peer.isConnected() ? 1L : 0L));
        metrics.counters(
                "etcd_network_disconnected_peers_total",
                "Times that the connection to another member was lost.",
                () -> peers.each(local, "Remote", Peer::disconnections));
        metrics.histograms(
                "etcd_network_peer_round_trip_time_seconds",
                "Round-trip times to another member.",
                () -> peers.each(Labels.NONE, "To", Peer::roundTrips));
        metrics.counter(
                "etcd_server_heartbeat_send_failures_total",
                "Heartbeats that a leader on this node has sent late, because it was overloaded.",
                Labels.NONE,
                meters::lateHeartbeats);
        metrics.counter(
                "mandate_peer_frames_damaged_total",
                "Frames from other nodes that did not match their checksums.",
                Labels.NONE,
                meters::damagedFrames);
    }

    private <T> Map<Labels, T> each(Labels first, String label, Function<Peer, T> value) {
        Map<Labels, T> series = new LinkedHashMap<>();
        new TreeMap<>(meters.peers())
                .forEach((id, peer) -> series.put(first.and(label, Long.toHexString(id)), value.apply(peer)));
        return series;
    }

    /**
     * The series of all other members, and one with the id 0 for the traffic that belongs to no member, as in etcd. So
     * a node without peers has a series too.
     */
    private Map<Labels, Long> withUnknown(String label, Function<Peer, Long> value) {
        Map<Labels, Long> series = each(Labels.NONE, label, value);
        series.put(Labels.of(label, "0"), value.apply(meters.unknown()));
        return series;
    }
}
