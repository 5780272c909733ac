package io.mandate.cli.node;

import io.mandate.cli.exit.SettingException;
import io.mandate.server.InitialCluster;
import io.mandate.server.NodeOptions;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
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

    public Path dataDirectory() {
        Path directory = dataDirectory == null ? Path.of(name + ".mandate") : dataDirectory;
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

    /** A directory that does not exist begins an empty store. */
    private void requireMeant(Path directory) {
        if (directory.startsWith("~")) {
            throw new SettingException(
                    "--data-dir '" + directory + "' begins with ~, which only a shell expands: write the whole path");
        }
        if (directory.toString().matches("(?s)[\\s\"'].*|.*\\s")) {
            throw new SettingException("--data-dir '" + directory + "' begins or ends with a blank or a quote: remove"
                    + " that, or create the directory if this is its name");
        }
        if (dataDirectory == null && Files.isDirectory(Path.of(name + ".etcd", "member"))) {
            throw new SettingException("there is no --data-dir, and this node would serve an empty store beside etcd's "
                    + name + ".etcd: restore etcd's snapshot, or say --data-dir " + directory);
        }
    }

    /** The token only matters while the data directory is empty, so a restart need not repeat it. */
    void useStoredToken() {
        InitialCluster.storedToken(dataDirectory == null ? Path.of(name + ".mandate") : dataDirectory, name)
                .ifPresent(token -> initialClusterToken = token);
    }

    /** The cluster that the flags name; {@code listenPeerUrl} is null for a member that is not started now. */
    public InitialCluster toCluster(@Nullable URI listenPeerUrl) {
        requireName();
        URI advertised = initialAdvertisePeerUrls == null
                ? listenPeerUrl
                : FlagUrls.onlyOne("--initial-advertise-peer-urls", initialAdvertisePeerUrls);
        Map<String, URI> cluster = initialCluster == null
                ? Map.of(name, advertised == null ? NodeFlags.DEFAULTS.listenPeerUrl() : advertised)
                : parseCluster(initialCluster);
        URI ownUrl = cluster.get(name);
        if (ownUrl != null && advertised != null && !ownUrl.equals(advertised)) {
            throw new SettingException("--initial-cluster has " + name + "=" + ownUrl
                    + " but --initial-advertise-peer-urls is " + advertised + ": they must be equal");
        }
        try {
            return new InitialCluster(name, cluster, initialClusterToken);
        } catch (IllegalArgumentException wrong) {
            throw new SettingException(String.valueOf(wrong.getMessage()));
        }
    }

    /** Other nodes list this one as {@code NAME=URL}, between commas. */
    private void requireName() {
        if (name.isBlank() || !name.equals(name.strip()) || name.contains(",") || name.contains("=")) {
            throw new SettingException("--name '" + name + "' cannot be listed in --initial-cluster:"
                    + " give the node a name without commas, equals signs and surrounding spaces");
        }
    }

    private static Map<String, URI> parseCluster(List<String> entries) {
        Map<String, URI> cluster = new LinkedHashMap<>();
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
            URI earlier =
                    cluster.put(node, FlagUrls.onlyOne("--initial-cluster", List.of(entry.substring(equals + 1))));
            if (earlier != null) {
                throw new SettingException(
                        "--initial-cluster names '" + node + "' twice: Mandate takes one peer URL per node");
            }
        }
        return cluster;
    }
}
