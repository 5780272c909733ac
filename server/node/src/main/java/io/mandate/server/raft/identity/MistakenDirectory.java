package io.mandate.server.raft.identity;

import io.mandate.server.meter.Quoted;
import io.mandate.server.raft.IdentityException;
import io.mandate.server.raft.ReplicaOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Guards against a wrong {@code --data-dir}. Before a node creates a new, empty store, this class searches in and above
 * the directory for signs of existing data that the operator probably meant. It changes nothing. Unknown files are only
 * logged, because certificates and settings may be kept there.
 */
final class MistakenDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(MistakenDirectory.class);

    /**
     * How many directory levels the search descends, which is enough to find {@code /var/lib/mandate/data} from
     * {@code /var/lib}.
     */
    private static final int LEVELS_BELOW = 2;

    /** The maximum number of entries that the search looks at in one directory. */
    private static final int ENTRIES_MAX = 200;

    private static final int NAMES_LOGGED_MAX = 5;

    /**
     * The pattern of file names that cause no warning, because file systems or a node's earlier attempts to start leave
     * them behind.
     */
    private static final String HARMLESS =
            "lost\\+found|\\..*|lock|log|snapshots|self-signed-.*|.*-unfinished|" + RefusedDisk.FILE;

    private final ReplicaOptions node;
    private final Path directory;

    private MistakenDirectory(ReplicaOptions node) {
        this.node = node;
        this.directory = node.dataDirectory().toAbsolutePath().normalize();
    }

    /**
     * Checks the directory, unless it has an identity or the node joins a running cluster, whose data it then gets.
     *
     * @throws IdentityException if it is, contains or is part of a directory with data
     */
    static void requireNoneMeant(ReplicaOptions node) {
        boolean hasBeenUsed = Stream.of(IdentityFile.FILE, KnownDisks.FILE, DiskRepair.UNFINISHED)
                .anyMatch(name -> Files.exists(node.dataDirectory().resolve(name)));
        if (!hasBeenUsed && !node.joinExisting()) {
            MistakenDirectory check = new MistakenDirectory(node);
            check.checkAbove();
            check.checkInside(check.directory, LEVELS_BELOW);
            check.warnOfOtherFiles();
            check.warnOfFormerName();
        }
    }

    private void checkAbove() {
        Path below = directory;
        for (Path above = below.getParent(); above != null; below = above, above = above.getParent()) {
            // A separate directory for etcd's WAL may have unrelated siblings, so only etcd's own layout counts.
            if (isEtcdMember(above) && (above.endsWith("member") || below.endsWith("wal") || below.endsWith("snap"))) {
                throw ofEtcd(above);
            }
            boolean isItsPart = (below.endsWith("log") || below.endsWith("snapshots")) && hasIdentity(above);
            if (isItsPart || (hasThisName(above) && hasThisUrl(above))) {
                throw refusal("is inside the data directory " + above + ". Start with --data-dir " + above);
            }
        }
    }

    private void checkInside(Path place, int levels) {
        if (isEtcdMember(place)) {
            throw ofEtcd(place);
        }
        if (isEtcdMember(place.resolve("member"))) {
            throw ofEtcd(place.resolve("member"));
        }
        if (hasThisName(place)) {
            throw refusal("has no data itself, but contains the data directory " + place + " of this node. Start with"
                    + " --data-dir " + place + ", or move that directory elsewhere to begin a new store");
        }
        if (levels > 0) {
            entries(place).stream()
                    .filter(child -> Files.isDirectory(child) && !DiskRepair.isCopy(child))
                    .forEach(child -> checkInside(child, levels - 1));
        }
    }

    /**
     * Whether a directory looks like etcd's {@code member} directory. Either its database or its WAL is enough, because
     * the WAL may be kept elsewhere.
     */
    private static boolean isEtcdMember(Path place) {
        return Files.exists(place.resolve("snap").resolve("db"))
                || entries(place.resolve("wal")).stream()
                        .anyMatch(file -> name(file).matches("\\p{XDigit}{16}-\\p{XDigit}{16}\\.wal"));
    }

    private static boolean hasIdentity(Path place) {
        return Files.isRegularFile(place.resolve(IdentityFile.FILE)) && Files.isDirectory(place.resolve("log"));
    }

    private static Map<String, String> identityIn(Path place) {
        return hasIdentity(place) ? IdentityFile.in(place) : Map.of();
    }

    /**
     * Whether a directory has the identity of this very node. Other nodes' directories do not count, since they may be
     * anywhere. Release 5c16062 stored only the member id, so that is compared too.
     */
    private boolean hasThisName(Path place) {
        Map<String, String> identity = identityIn(place);
        return node.node().equals(identity.get(IdentityFile.NODE))
                || Long.toHexString(node.memberId()).equals(identity.get(IdentityFile.MEMBER));
    }

    private boolean hasThisUrl(Path place) {
        return IdentityFile.membersOf(identityIn(place)).values().stream()
                .map(node::peerUrl)
                .anyMatch(node.peerUrl(node.ownAddress())::equals);
    }

    private void warnOfOtherFiles() {
        List<String> names = entries(directory).stream()
                .map(MistakenDirectory::name)
                .filter(name -> !name.matches(HARMLESS))
                .limit(NAMES_LOGGED_MAX)
                .toList();
        if (!names.isEmpty()) {
            LOG.warn(
                    "data-dir-not-empty data-dir={} files={} remedy=\"check --data-dir: a new store begins here\"",
                    directory,
                    Quoted.of(String.join(" ", names)));
        }
    }

    /**
     * Warns if a sibling of a default data directory belongs to this node. The default directory is named after the
     * node, so a new name leaves the data behind.
     */
    private void warnOfFormerName() {
        if (name(directory).endsWith(".mandate")) {
            entries(directory.resolveSibling("")).stream()
                    .filter(this::hasThisName)
                    .forEach(former -> LOG.warn(
                            "data-dir-left-behind data-dir={} found={} remedy=\"a new store begins; if"
                                    + " this node was renamed, start it with the found --data-dir\"",
                            directory,
                            former));
        }
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }

    /**
     * Lists a directory, and treats one that cannot be listed as empty. If that is the node's own directory, opening it
     * reports the error later.
     */
    private static List<Path> entries(Path place) {
        if (!Files.isDirectory(place)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(place)) {
            return files.limit(ENTRIES_MAX).sorted().toList();
        } catch (IOException | UncheckedIOException unreadable) {
            return List.of();
        }
    }

    private IdentityException ofEtcd(Path member) {
        return refusal("belongs to etcd (" + member + "), whose files Mandate cannot read. Give the node an empty"
                + " --data-dir, and fill it from etcd's snapshot with 'mandate snapshot restore', or copy the keys from"
                + " the running etcd with 'mandate copy'");
    }

    private IdentityException refusal(String finding) {
        return new IdentityException("this node would serve an empty store: --data-dir " + directory + " " + finding);
    }
}
