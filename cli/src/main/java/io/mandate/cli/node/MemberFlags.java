package io.mandate.cli.node;

import io.mandate.cli.exit.SettingException;
import io.mandate.server.NodeOptions;
import io.mandate.server.cluster.InitialCluster;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The settings that name a member and its cluster, the same for a start and for a restore. */
public final class MemberFlags {
    @Option(names = "--name", paramLabel = "NAME", description = "The name of this node (${DEFAULT-VALUE}).")
    String name = NodeFlags.DEFAULTS.name();

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "The directory of the node's data, for this node only (NAME.mandate).")
    @Nullable
    public Path dataDirectory;

    @Option(
            names = "--initial-advertise-peer-urls",
            split = ",",
            paramLabel = "URL",
            description = "URL at which the other nodes reach this node (the listen peer URL).")
    @Nullable
    List<String> initialAdvertisePeerUrls;

    @Option(
            names = "--initial-cluster",
            split = ",",
            paramLabel = "NAME=URL",
            description =
                    "Peer URLs of all nodes, the same on every node (only this node). Used while the data directory"
                            + " is empty; afterwards a node knows the members.")
    @Nullable
    List<String> initialCluster;

    @Option(
            names = "--initial-cluster-token",
            paramLabel = "TOKEN",
            description = "Distinguishes clusters with the same peer URLs (${DEFAULT-VALUE}).")
    String initialClusterToken = NodeFlags.DEFAULTS.clusterToken();

    /** Whether {@link #dataDirectory} is a package's default, and not the user's choice. */
    boolean isDirectoryOfPackage;

    public Path dataDirectory() {
        Path directory = namedDirectory();
        if (!directory.toString().isBlank() && !Files.isDirectory(directory)) {
            requireMeant(directory);
        }
        try {
            NodeOptions.requireDirectory(directory);
        } catch (IllegalArgumentException blank) {
            throw new SettingException(String.valueOf(blank.getMessage()));
        }
        return directory;
    }

    /**
     * Refuses a nonexistent data directory whose name looks like a mistake, because the node would start an empty store
     * in it.
     */
    private void requireMeant(Path directory) {
        if (directory.startsWith("~")) {
            throw new SettingException(
                    "--data-dir '" + directory + "' begins with ~, which only a shell expands: write the whole path");
        }
        if (directory.toString().matches("(?s)[\\s\"'].*|.*\\s")) {
            throw new SettingException("--data-dir '" + directory + "' begins or ends with a space or a quote: remove"
                    + " that, or create the directory if this is its name");
        }
        if ((dataDirectory == null || isDirectoryOfPackage) && Files.isDirectory(Path.of(name + ".etcd", "member"))) {
            throw new SettingException("there is no --data-dir, and this node would serve an empty store beside etcd's "
                    + name + ".etcd: restore etcd's snapshot, or say --data-dir " + directory);
        }
    }

    /**
     * Takes the cluster token from the data directory, if it has one. The flag only matters while the directory is
     * empty, so a restart need not repeat it.
     */
    void useStoredToken() {
        InitialCluster.storedToken(namedDirectory(), name).ifPresent(token -> initialClusterToken = token);
    }

    /** The cluster that the flags name; {@code listenPeerUrl} is null for a member that is not started now. */
    public InitialCluster toCluster(@Nullable URI listenPeerUrl) {
        requireName();
        List<URI> advertised = advertised();
        Map<String, URI> cluster = new LinkedHashMap<>();
        if (initialCluster != null) {
            parseCluster(initialCluster).forEach((node, urls) -> cluster.put(node, PeerUrls.preferred(urls)));
        } else if (advertised.isEmpty()) {
            cluster.put(name, listenPeerUrl == null ? NodeFlags.DEFAULTS.listenPeerUrl() : listenPeerUrl);
        } else {
            cluster.put(name, PeerUrls.preferred(advertised));
        }
        URI ownUrl = cluster.get(name);
        if (ownUrl != null && !isOwn(ownUrl, advertised, listenPeerUrl)) {
            throw new SettingException("--initial-cluster has " + name + "=" + ownUrl
                    + " but --initial-advertise-peer-urls is "
                    + (advertised.isEmpty() ? listenPeerUrl : PeerUrls.preferred(advertised)) + ": they must be equal");
        }
        try {
            return new InitialCluster(name, cluster, initialClusterToken);
        } catch (IllegalArgumentException wrong) {
            throw new SettingException(String.valueOf(wrong.getMessage()));
        }
    }

    /**
     * Whether the URL that {@code --initial-cluster} lists for this node matches its advertised URLs, or else its
     * listen URL. Without advertised URLs, the default URL matches too, because etcd then advertises it wherever it
     * listens.
     */
    private static boolean isOwn(URI listed, List<URI> advertised, @Nullable URI listen) {
        if (!advertised.isEmpty()) {
            return advertised.contains(listed) || advertised.stream().anyMatch(url -> PeerUrls.areSame(url, listed));
        }
        return listen == null || listed.equals(NodeFlags.DEFAULTS.listenPeerUrl()) || PeerUrls.covers(listen, listed);
    }

    private List<URI> advertised() {
        String flag = "--initial-advertise-peer-urls";
        return initialAdvertisePeerUrls == null
                ? List.of()
                : FlagUrls.forPeers(flag, FlagUrls.of(flag, initialAdvertisePeerUrls));
    }

    /** Whether the members follow from the flags or from the data directory. */
    boolean knowsMembers() {
        return initialCluster != null || InitialCluster.hasBegunIn(namedDirectory());
    }

    private Path namedDirectory() {
        return dataDirectory == null ? Path.of(name + ".mandate") : dataDirectory;
    }

    /** Notes as ignored all but one peer URL of each member. Call it only after {@link #toCluster} has succeeded. */
    void noteFurtherUrls(Findings findings) {
        Map<String, List<URI>> members =
                initialCluster == null ? Map.of(name, advertised()) : parseCluster(initialCluster);
        members.forEach((node, urls) -> {
            if (urls.size() > 1) {
                findings.ignored(
                        "each peer URL of " + node + " but " + PeerUrls.preferred(urls), "a member has one", true);
            }
        });
    }

    /** Refuses a name that other nodes could not list as {@code NAME=URL} in a comma-separated list. */
    private void requireName() {
        if (name.isBlank() || !name.equals(name.strip()) || name.contains(",") || name.contains("=")) {
            throw new SettingException("--name '" + name + "' cannot be listed in --initial-cluster:"
                    + " give the node a name without commas, equals signs and surrounding spaces");
        }
    }

    private static Map<String, List<URI>> parseCluster(List<String> entries) {
        Map<String, List<URI>> cluster = new LinkedHashMap<>();
        for (String entry : entries) {
            if (entry.isBlank()) {
                continue;
            }
            int equals = entry.indexOf('=');
            String node = equals < 1 ? "" : entry.substring(0, equals).strip();
            if (node.isEmpty()) {
                throw new SettingException("--initial-cluster entry '" + entry
                        + "' is not of the form name=url; for instance n1=http://10.0.0.1:2380");
            }
            cluster.computeIfAbsent(node, first -> new ArrayList<>())
                    .addAll(FlagUrls.of("--initial-cluster", List.of(entry.substring(equals + 1))));
        }
        cluster.replaceAll((node, urls) -> FlagUrls.forPeers("--initial-cluster", urls));
        return cluster;
    }
}
