package io.mandate.formats.node;

import io.mandate.formats.files.FileTrees;
import io.mandate.server.raft.ReplicaOptions;
import io.mandate.server.raft.identity.Identity;
import io.mandate.server.raft.transport.PeerHello;
import io.mandate.server.raft.transport.PeerListener;
import io.mandate.server.raft.transport.PeerVersions;
import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/**
 * Writes the files by which nodes tell a member from its copy: the mark {@code copy-of-member}, and a file
 * {@code members} with the earlier URLs of a member. Both belong to the directory in {@code restored.zip}.
 */
public final class CopyFixture {
    public static final List<String> FILES = List.of("copy-of-member", "members");

    /** The id of the member that has had the {@link #URLS}, in that order. */
    public static final long MOVED_MEMBER = 0xb;

    public static final List<String> URLS = List.of(
            FixtureNodes.peerUrl("c").toString(), FixtureNodes.peerUrl("b").toString());

    private CopyFixture() {}

    public static void write(Path node, Path scratch) throws Exception {
        FileTrees.unzip(node.resolve("restored.zip"), scratch);
        ReplicaOptions options = FixtureNodes.alone(scratch.resolve("a"));
        try (Identity identity = Identity.open(options)) {
            UUID disk = UUID.randomUUID();
            for (String url : URLS) {
                PeerHello hello = new PeerHello(
                        PeerVersions.SUPPORTED, options.clusterId(), MOVED_MEMBER, FixtureNodes.GROUPS, disk, url);
                identity.disks().rejectionOf(hello, true).ifPresent(reason -> {
                    throw new IllegalStateException(reason);
                });
            }
        }
        // The class that writes the mark is not public.
        Constructor<?> marker = Class.forName(Identity.class.getPackageName() + ".CopiedDisk")
                .getDeclaredConstructor(ReplicaOptions.class, String.class);
        marker.setAccessible(true);
        ((PeerListener) marker.newInstance(options, FixtureNodes.peerUrl("a").toString()))
                .refusedAsCopy("a second process has this member's disk");

        Path target = Files.createDirectory(node.resolve("copy"));
        for (String file : FILES) {
            Files.copy(options.dataDirectory().resolve(file), target.resolve(file));
        }
    }
}
