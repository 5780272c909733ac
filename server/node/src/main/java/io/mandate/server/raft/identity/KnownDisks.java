package io.mandate.server.raft.identity;

import io.mandate.server.files.DurableProperties;
import io.mandate.server.files.SmallFile;
import io.mandate.server.raft.ClusterMember;
import io.mandate.server.raft.transport.PeerHello;
import java.net.URL;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The file {@code members}: what this node knows of each member that has connected. Thread-safe.
 *
 * <pre>
 *   ID              the incarnation of its disk
 *   ID.url          its peer URL, where a damaged node asks for its repair
 *   ID.urls         if that has changed: its latest peer URLs, in the order in which it first had them
 *   ID.unanswered   present until the member has accepted this node's disk in turn
 * </pre>
 */
public final class KnownDisks {
    static final String FILE = "members";

    private static final String URL = ".url";
    private static final String URLS = ".urls";
    private static final int URLS_MAX = 8;
    private static final String UNANSWERED = ".unanswered";

    private final SmallFile file;
    private volatile Map<String, String> values = Map.of();

    /**
     * Whether changes are written to the file. Before the file is created, the node takes no part in Raft, so they can
     * stay in memory.
     */
    private boolean stored;

    KnownDisks(Path directory, UUID ownDisk) {
        this.file = new SmallFile(directory.resolve(FILE), ownDisk);
    }

    SmallFile file() {
        return file;
    }

    synchronized void load() {
        values = file.read();
        stored = true;
    }

    synchronized void create() {
        file.write(values);
        stored = true;
    }

    /** Stops writing the file, because the directory may be replaced afterwards. */
    synchronized void close() {
        stored = false;
    }

    private void change(Map<String, String> next) {
        if (stored && !next.equals(values)) {
            file.write(next);
        }
        values = next;
    }

    /**
     * Returns why a member's disk is rejected, if it is.
     *
     * @param remember whether to store the member's peer URL durably, and its disk if none is known yet
     */
    public synchronized Optional<String> rejectionOf(PeerHello other, boolean remember) {
        String member = Long.toHexString(other.memberId());
        String known = values.get(member);
        if (known != null && !known.equals(other.incarnation().toString())) {
            return Optional.of(rejectionAsWiped(other));
        }
        if (remember) {
            Map<String, String> next = new TreeMap<>(values);
            if (known == null) {
                next.put(member, other.incarnation().toString());
                next.put(member + UNANSWERED, "");
            }
            if (ClusterMember.isPeerUrl(other.peerUrl())) {
                next.put(member + URL, other.peerUrl());
                List<String> urls = Stream.concat(urlsOf(other.memberId()).stream(), Stream.of(other.peerUrl()))
                        .distinct()
                        .toList();
                if (urls.size() > 1) {
                    next.put(
                            member + URLS,
                            String.join(" ", urls.subList(Math.max(0, urls.size() - URLS_MAX), urls.size())));
                }
            }
            change(next);
        }
        return Optional.empty();
    }

    /** The peer URLs that a member has had, the oldest first. Does not block. */
    public List<String> urlsOf(long member) {
        String id = Long.toHexString(member);
        Map<String, String> present = values;
        return words(present.getOrDefault(id + URLS, present.getOrDefault(id + URL, "")))
                .toList();
    }

    /**
     * Returns the peer URLs to which a member had moved after the URL from which it last connected. The list is empty
     * unless the member has returned to an earlier URL. Does not block.
     */
    public List<String> laterUrlsOf(long member) {
        List<String> urls = urlsOf(member);
        return urls.subList(urls.indexOf(values.getOrDefault(Long.toHexString(member) + URL, "")) + 1, urls.size());
    }

    private static Stream<String> words(String line) {
        return Stream.of(line.split(" ", -1)).filter(word -> !word.isEmpty());
    }

    /** Whether a member's disk is stored. */
    public synchronized boolean knows(long member) {
        return values.containsKey(Long.toHexString(member));
    }

    /**
     * Returns the reason to reject a node that has an unknown disk at a peer URL where some member, under any id, had
     * another disk; otherwise empty.
     */
    public synchronized Optional<String> rejectionAtItsUrl(PeerHello other) {
        boolean replacesAKnownDisk =
                values.values().stream().flatMap(KnownDisks::words).anyMatch(other.peerUrl()::equals)
                        && ClusterMember.isPeerUrl(other.peerUrl())
                        && !values.containsValue(other.incarnation().toString());
        return replacesAKnownDisk ? Optional.of(rejectionAsWiped(other)) : Optional.empty();
    }

    private static String rejectionAsWiped(PeerHello other) {
        return hadAnotherDisk(other.memberId()) + ": a node that lost its disk must not vote again;"
                + " start it with an empty --data-dir and --initial-cluster-state existing, or, if a majority has"
                + " lost its disks, start a survivor with --force-new-cluster";
    }

    /**
     * Returns the prefix of the reason with which a member's changed disk is rejected. The member matches this text, so
     * it is part of the protocol.
     */
    public static String hadAnotherDisk(long member) {
        return "member " + Long.toHexString(member) + " had another disk before";
    }

    /** A member has accepted this node's disk. */
    public synchronized void acceptedBy(long member) {
        Map<String, String> next = new TreeMap<>(values);
        next.remove(Long.toHexString(member) + UNANSWERED);
        change(next);
    }

    /** Whether a member has ever accepted this node's disk. */
    public synchronized boolean wasAcceptedBy(long member) {
        String id = Long.toHexString(member);
        return values.containsKey(id) && !values.containsKey(id + UNANSWERED);
    }

    /** The peer URLs in the file of a directory; none if the file is damaged. */
    static List<String> peerUrlsIn(Path directory) {
        return DurableProperties.readIfWhole(directory.resolve(FILE)).entrySet().stream()
                .filter(line -> line.getKey().endsWith(URL))
                .map(Map.Entry::getValue)
                .toList();
    }
}
