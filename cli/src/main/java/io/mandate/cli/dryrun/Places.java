package io.mandate.cli.dryrun;

import static java.util.Objects.requireNonNull;

import io.mandate.server.files.DiskFault;
import io.mandate.server.tls.UrlAuthority;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Checks the directories, files and addresses that a node would use, for the user who runs this process. */
public final class Places {
    /** How many directory levels are checked, which is enough for a group's files below {@code snapshots}. */
    private static final int DATA_LEVELS = 3;

    private final Report report;
    private final String user = System.getProperty("user.name");

    public Places(Report report) {
        this.report = report;
    }

    /**
     * Checks the permissions and free space of the data directory, which a running etcd may still use.
     *
     * @param restoredBytes the size of the data that are to be restored into it
     */
    public void dataDirectory(Path directory, long restoredBytes) {
        if (!directory("--data-dir", directory)) {
            return;
        }
        try {
            long freeBytes = Files.getFileStore(nearest(directory)).getUsableSpace();
            // A node writes its next snapshot before it deletes the last one.
            if (freeBytes < 2 * restoredBytes) {
                report.misfit("--data-dir " + directory + " has " + (freeBytes >> 20) + " MB free, and needs "
                        + (((2 * restoredBytes) >> 20) + 1) + " MB for two snapshots of the data: make room");
            }
            if (Files.isDirectory(directory)) {
                existingData(directory.toRealPath());
            }
        } catch (IOException unreadable) {
            report.misfit("--data-dir " + DiskFault.reason(unreadable));
        } catch (UncheckedIOException unreadable) {
            report.misfit(
                    "--data-dir " + DiskFault.reason(requireNonNull(unreadable.getCause())) + ": " + chown(directory));
        }
    }

    private void existingData(Path directory) throws IOException {
        String owner = Files.getOwner(directory).getName();
        if (!owner.equals(user)) {
            report.note("--data-dir " + directory + " belongs to " + owner + ", and permissions were checked for "
                    + user + ": repeat this as the node's user, and give that user the files of a restore");
        }
        if (Files.isDirectory(directory.resolve("member"))) {
            Path parent = directory.getParent();
            boolean isMounted = parent == null || !Files.getFileStore(parent).equals(Files.getFileStore(directory));
            report.note("--data-dir " + directory + " is etcd's. When etcd has stopped, "
                    + (isMounted
                            ? "restore into a new directory within it, because a mount point cannot be renamed"
                            : "move it away and restore a snapshot"));
            return;
        }
        try (Stream<Path> files = Files.list(directory)) {
            for (Path part : files.filter(Places::isOfANode).toList()) {
                requireWritable(part);
            }
        }
    }

    /**
     * Whether an entry of the data directory is one that a node writes. Other entries, such as certificates and
     * {@code lost+found}, may belong to other users.
     */
    private static boolean isOfANode(Path part) {
        return String.valueOf(part.getFileName()).matches("identity|members|lock|log|snapshots");
    }

    private void requireWritable(Path part) throws IOException {
        try (Stream<Path> files = Files.walk(part, DATA_LEVELS)) {
            files.filter(file -> !Files.isWritable(file) && Files.exists(file))
                    .findFirst()
                    .ifPresent(file -> report.misfit(user + " cannot write " + file + ": " + chown(part)));
        }
    }

    /** Checks that the directory can be written or created. If not, reports that and returns false. */
    public boolean directory(String flag, Path directory) {
        Path present = nearest(directory);
        if (!Files.isDirectory(present)) {
            report.misfit(flag + " " + directory + ": " + present + " is no directory. Name another one");
            return false;
        }
        if (!Files.isWritable(present) || !Files.isExecutable(present)) {
            report.misfit(flag + " " + directory + ": " + user + " cannot write " + present + ". Run this as the"
                    + " node's user, or create the directory and " + chown(directory));
            return false;
        }
        return true;
    }

    /** Checks a file that a node creates or appends to, without creating its directory. */
    public void file(String flag, Path file) {
        Path present = nearest(file);
        boolean exists = present.equals(file.toAbsolutePath());
        if (exists
                ? Files.isDirectory(file)
                : !present.equals(file.toAbsolutePath().getParent())) {
            report.misfit(flag + " " + file + " is no file in a directory that exists: create that directory");
        } else if (!Files.isWritable(present)) {
            report.misfit(flag + " " + file + ": " + user + " cannot write " + present + ": " + chown(present));
        }
    }

    /** Checks that a URL's host is this machine. The port is not checked, because etcd may still be listening on it. */
    public void address(URI url) {
        if (url.getScheme().startsWith("unix")) {
            Path socket = Path.of(url.getSchemeSpecificPart().substring(2)).toAbsolutePath();
            directory("the socket " + url + " in", socket.resolveSibling("."));
            return;
        }
        try {
            InetAddress host = InetAddress.getByName(UrlAuthority.of(url).host());
            if (!host.isAnyLocalAddress()
                    && !host.isLoopbackAddress()
                    && NetworkInterface.getByInetAddress(host) == null) {
                report.misfit("cannot listen on " + url + ": this machine has no such address. Name one of its own");
            }
        } catch (IOException unknown) {
            report.misfit(
                    "cannot listen on " + url + ": " + unknown.getMessage() + ". Name an address of this machine");
        }
    }

    private String chown(Path place) {
        return "run 'chown -R " + user + " " + place + "'";
    }

    /** Returns the path itself if it exists, and otherwise its nearest existing ancestor. */
    private static Path nearest(Path place) {
        Path present = place.toAbsolutePath();
        for (Path above = present.getParent();
                above != null && !Files.exists(present, LinkOption.NOFOLLOW_LINKS);
                above = above.getParent()) {
            present = above;
        }
        return present;
    }
}
