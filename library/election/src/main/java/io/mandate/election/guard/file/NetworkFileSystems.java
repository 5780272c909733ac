package io.mandate.election.guard.file;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;

/**
 * Refuses to guard a file on NFS, SMB and similar file systems. They may answer a directory listing from a cache, so a
 * stale writer could miss a newer version and be accepted.
 */
final class NetworkFileSystems {
    private static final Set<String> TYPES = Set.of(
            "nfs",
            "nfs3",
            "nfs4",
            "cifs",
            "smb",
            "smb2",
            "smb3",
            "smbfs",
            "afs",
            "fuse.sshfs",
            "fuse.s3fs",
            "fuse.gcsfuse",
            "fuse.goofys",
            "fuse.rclone",
            "fuse.blobfuse2",
            "fuse.mount-s3");

    private NetworkFileSystems() {}

    static void refuse(Path directory) throws IOException {
        refuse(directory, Files.getFileStore(directory).type());
    }

    static void refuse(Path directory, String type) throws FileSystemException {
        if (TYPES.contains(type.toLowerCase(Locale.ROOT))) {
            throw new FileSystemException(
                    directory.toString(),
                    null,
                    "a file cannot be guarded on " + type
                            + ", whose listings may be stale: use a local file system such as ext4, XFS or Btrfs, "
                            + "or the guard for objects or databases");
        }
    }
}
