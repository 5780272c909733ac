package io.mandate.server.raft;

import io.mandate.raft.Configuration;
import io.mandate.server.raft.transport.PeerHello;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The cluster's target membership. Changes are committed in group 0, as part of its configuration, and the other groups
 * copy the result. Who votes in a group at this moment is the group's {@link Configuration}, which moves towards this
 * target one step at a time: see {@code ReconfigurationSteps}.
 *
 * @param version grows by one with each committed change, which comments call a decision; 0 while a node knows no
 *     members
 * @param list the members, in the order of their unsigned ids
 * @param removed the ids of removed members, the most recent last. These ids are never assigned again
 */
public record Members(long version, List<ClusterMember> list, List<Long> removed) implements Configuration.Details {
    /**
     * The maximum number of members. It is half of a group's limit, so that all members can be replaced at the same
     * time.
     */
    public static final int MEMBERS_MAX = Configuration.MEMBERS_MAX / 2;

    /**
     * How many ids of removed members are kept. A node whose id has been dropped from that list is rejected as unknown,
     * and is not told to stop.
     */
    public static final int REMOVED_MAX = 1_000;

    /** The empty membership of a node that is still waiting to be added to a cluster. */
    public static final Members NONE = new Members(0, List.of(), List.of());

    private static final int HEADER_BYTES = Long.BYTES + 1 + 2;
    private static final int MEMBER_BYTES = 3 * Long.BYTES + 1 + 1;

    public static final int BYTES_MAX = HEADER_BYTES
            + Configuration.MEMBERS_MAX * (MEMBER_BYTES + PeerHello.URL_BYTES_MAX)
            + Long.BYTES * REMOVED_MAX;

    public Members {
        list = list.stream()
                .sorted(Comparator.comparing(ClusterMember::id, Long::compareUnsigned))
                .toList();
        removed = List.copyOf(removed.subList(Math.max(0, removed.size() - REMOVED_MAX), removed.size()));
    }

    /** Returns version 1 of the membership, in which all members in the options are voters, as in a new cluster. */
    public static Members initial(ReplicaOptions options) {
        return new Members(
                1,
                options.peers().entrySet().stream()
                        .map(member -> new ClusterMember(
                                member.getKey(), options.peerUrl(member.getValue()), true, ClusterMember.FIRST_DISK))
                        .toList(),
                List.of());
    }

    /** The configuration with which each group of a new cluster begins: all its members vote. */
    public static Configuration initialConfiguration(ReplicaOptions options) {
        return new Configuration(List.copyOf(options.peers().keySet()), List.of(), initial(options));
    }

    public static Members of(Configuration configuration) {
        return configuration.details() instanceof Members members ? members : NONE;
    }

    /** The member with an id. */
    public Optional<ClusterMember> find(long id) {
        return list.stream().filter(member -> member.id() == id).findFirst();
    }

    /** Whether the id belongs to a learner, which receives the data but does not vote. */
    public boolean isLearner(long id) {
        return find(id).filter(member -> !member.voter()).isPresent();
    }

    public boolean contains(long id) {
        return find(id).isPresent();
    }

    public Optional<ClusterMember> at(String peerUrl) {
        return list.stream()
                .filter(member -> isSameUrl(member.peerUrl(), peerUrl))
                .findFirst();
    }

    public static boolean isSameUrl(String one, String other) {
        return address(one).equalsIgnoreCase(address(other));
    }

    /** Returns a URL without its scheme, and without the trailing dot of a fully qualified host name. */
    private static String address(String url) {
        return url.substring(url.indexOf(':') + 1).replace(".:", ":");
    }

    /** The members' peer URLs, by member id. */
    public Map<Long, String> peerUrls() {
        return list.stream().collect(Collectors.toUnmodifiableMap(ClusterMember::id, ClusterMember::peerUrl));
    }

    public List<ClusterMember> voters() {
        return list.stream().filter(ClusterMember::voter).toList();
    }

    /** Returns the next version, in which {@code changed} is added, or replaces the member with the same id. */
    public Members with(ClusterMember changed) {
        return new Members(
                version + 1,
                Stream.concat(list.stream().filter(member -> member.id() != changed.id()), Stream.of(changed))
                        .toList(),
                removed);
    }

    /** Returns the next version, in which the member with this id is removed. */
    public Members without(long id) {
        return new Members(
                version + 1,
                list.stream().filter(member -> member.id() != id).toList(),
                Stream.concat(removed.stream(), Stream.of(id)).toList());
    }

    // Encoding: version (8) | number of members (1) | of removed ids (2) | members | removed ids

    @Override
    public int bytes() {
        int urls = 0;
        for (ClusterMember member : list) {
            urls += member.peerUrl().getBytes(StandardCharsets.UTF_8).length;
        }
        return HEADER_BYTES + MEMBER_BYTES * list.size() + urls + Long.BYTES * removed.size();
    }

    public void write(ByteBuffer out) {
        out.putLong(version).put((byte) list.size()).putShort((short) removed.size());
        for (ClusterMember member : list) {
            byte[] url = member.peerUrl().getBytes(StandardCharsets.UTF_8);
            out.putLong(member.id())
                    .put((byte) (member.voter() ? 1 : 0))
                    .putLong(member.disk().getMostSignificantBits())
                    .putLong(member.disk().getLeastSignificantBits())
                    .put((byte) url.length)
                    .put(url);
        }
        removed.forEach(out::putLong);
    }

    /**
     * Reads the members from their bytes.
     *
     * @throws IllegalArgumentException if the bytes are truncated or malformed
     */
    public static Members read(ByteBuffer in) {
        try {
            long version = in.getLong();
            int count = Byte.toUnsignedInt(in.get());
            int removedCount = Short.toUnsignedInt(in.getShort());
            List<ClusterMember> list = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                long id = in.getLong();
                boolean voter = in.get() != 0;
                UUID disk = new UUID(in.getLong(), in.getLong());
                byte[] url = new byte[Byte.toUnsignedInt(in.get())];
                in.get(url);
                list.add(new ClusterMember(id, new String(url, StandardCharsets.UTF_8), voter, disk));
            }
            List<Long> removed = new ArrayList<>();
            for (int i = 0; i < removedCount; i++) {
                removed.add(in.getLong());
            }
            return new Members(version, list, removed);
        } catch (BufferUnderflowException truncated) {
            throw new IllegalArgumentException("the encoded list of members is truncated", truncated);
        }
    }

    @Override
    public String toString() {
        return "version " + version + " " + list;
    }

    @Override
    public boolean mayPromote(long learner) {
        return find(learner).filter(ClusterMember::voter).isPresent();
    }
}
