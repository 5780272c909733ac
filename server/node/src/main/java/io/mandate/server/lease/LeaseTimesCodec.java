package io.mandate.server.lease;

import io.mandate.server.raft.Replica.LeaderCall;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes the lease renewals and TTL queries that a follower relays to the leader, and their responses. A request is a
 * list of lease ids. The response has the remaining and the granted milliseconds of each. For leases that are bound to
 * a connection, each id is followed by the connection's number and the grace period. All numbers take 8 bytes.
 */
final class LeaseTimesCodec {
    private static final int LEASE_TIME_BYTES = 2 * Long.BYTES;

    private LeaseTimesCodec() {}

    private static int itemBytes(LeaderCall kind) {
        return kind == LeaderCall.BOUND_LEASES ? 3 * Long.BYTES : Long.BYTES;
    }

    static byte[] encodeRequest(LeaderCall kind, List<LeaseItem> items) {
        ByteBuffer bytes = ByteBuffer.allocate(items.size() * itemBytes(kind));
        for (LeaseItem item : items) {
            bytes.putLong(item.leaseId());
            if (kind == LeaderCall.BOUND_LEASES) {
                bytes.putLong(item.connection()).putLong(item.graceMillis());
            }
        }
        return bytes.array();
    }

    /** @throws IllegalArgumentException if the length does not fit 1 to {@code max} items */
    static List<LeaseItem> decodeRequest(LeaderCall kind, byte[] request, int max) {
        int count = request.length / itemBytes(kind);
        if (count == 0 || request.length % itemBytes(kind) != 0 || count > max) {
            throw new IllegalArgumentException(
                    "a lease request of " + request.length + " bytes does not hold 1 to " + max + " lease ids");
        }
        ByteBuffer bytes = ByteBuffer.wrap(request);
        List<LeaseItem> items = new ArrayList<>(count);
        while (bytes.hasRemaining()) {
            items.add(
                    kind == LeaderCall.BOUND_LEASES
                            ? new LeaseItem(bytes.getLong(), bytes.getLong(), bytes.getLong())
                            : LeaseItem.unbound(bytes.getLong()));
        }
        return items;
    }

    static byte[] encodeResponse(List<LeaseTime> times) {
        ByteBuffer bytes = ByteBuffer.allocate(times.size() * LEASE_TIME_BYTES);
        for (LeaseTime time : times) {
            bytes.putLong(time.remainingMillis()).putLong(time.grantedMillis());
        }
        return bytes.array();
    }

    /** @throws IllegalArgumentException if the length does not fit {@code count} lease times */
    static List<LeaseTime> decodeResponse(byte[] response, int count) {
        if (response.length != count * LEASE_TIME_BYTES) {
            throw new IllegalArgumentException(
                    "a lease response of " + response.length + " bytes does not hold " + count + " lease times");
        }
        ByteBuffer bytes = ByteBuffer.wrap(response);
        List<LeaseTime> times = new ArrayList<>(count);
        while (bytes.hasRemaining()) {
            times.add(new LeaseTime(bytes.getLong(), bytes.getLong()));
        }
        return times;
    }
}
