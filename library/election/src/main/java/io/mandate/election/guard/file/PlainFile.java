package io.mandate.election.guard.file;

import io.mandate.election.spi.retry.LogText;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ordinary file at the guarded path, which holds a copy of the newest version for other programs to read. It is
 * updated after a write has taken effect, so it can lag behind. A write replaces it by renaming a new file, so this
 * class carries its permissions, owner and other attributes over to that new file, as far as the process is permitted
 * to. Thread-safe.
 */
final class PlainFile {
    private static final Logger LOG = LoggerFactory.getLogger(PlainFile.class);

    private final Path path;
    private final AtomicBoolean warned = new AtomicBoolean();

    PlainFile(Path path) {
        this.path = path;
    }

    /**
     * Throws if the path is a symbolic link. A rename would destroy the link, and following it would overwrite a file
     * that the caller has not named.
     */
    void refuseLink() throws IOException {
        if (Files.isSymbolicLink(path)) {
            throw new FileSystemException(
                    path.toString(),
                    null,
                    "it is a symbolic link, which a write would replace: guard the file that it points to, and move"
                            + " the directory of versions there if there is one; or remove the link");
        }
    }

    /** Whether the plain file already has this content. A missing file counts as empty. */
    boolean shows(FileContent content) throws IOException {
        try {
            return Files.size(path) == content.size() && Arrays.equals(Files.readAllBytes(path), content.bytes());
        } catch (NoSuchFileException missing) {
            return content.size() == 0;
        } catch (AccessDeniedException unreadable) {
            return false;
        }
    }

    /**
     * Creates an empty file with this file's permissions, owner, group, ACL and extended attributes, and opens it.
     *
     * @throws NoSuchFileException if another writer has deleted the new file meanwhile
     */
    FileChannel createSuccessor(Path successor) throws IOException {
        if (!Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
            return FileChannel.open(successor, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        }
        PosixFileAttributes had = view(path).readAttributes();
        try {
            // Copy the whole file, because Java has no other way to carry over POSIX ACLs and security labels.
            Files.copy(path, successor, StandardCopyOption.COPY_ATTRIBUTES, LinkOption.NOFOLLOW_LINKS);
        } catch (AccessDeniedException unreadable) {
            Files.createFile(successor);
            warn("ACL and extended attributes", "let this user read the file");
        }
        keepOwners(view(successor), had);
        Set<PosixFilePermission> writable = new HashSet<>(had.permissions());
        writable.add(PosixFilePermission.OWNER_WRITE);
        permit(successor, writable);
        if (!writable.equals(had.permissions())) {
            keepUserAttributes(successor);
        }
        FileChannel file = FileChannel.open(
                successor, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING, LinkOption.NOFOLLOW_LINKS);
        try {
            permit(successor, had.permissions());
            return file;
        } catch (IOException | RuntimeException failed) {
            file.close();
            throw failed;
        }
    }

    /** Copies the extended attributes again, which the first copy cannot set if the file is read-only. */
    private void keepUserAttributes(Path successor) throws IOException {
        try {
            for (Map.Entry<String, Object> had :
                    Files.readAttributes(path, "user:*").entrySet()) {
                Files.setAttribute(successor, "user:" + had.getKey(), had.getValue(), LinkOption.NOFOLLOW_LINKS);
            }
        } catch (FileSystemException | UnsupportedOperationException noneToKeep) {
            // Skip the attributes: the file system has none, or the file is unreadable, which was already logged.
        }
    }

    /** Sets permissions only if they differ, because setting them clears the bits that Java has no names for. */
    private static void permit(Path file, Set<PosixFilePermission> permissions) throws IOException {
        if (!view(file).readAttributes().permissions().equals(permissions)) {
            view(file).setPermissions(permissions);
        }
    }

    /** Restores the group, which a copy loses whenever it cannot keep the owner. Warns of what is lost. */
    private void keepOwners(PosixFileAttributeView successor, PosixFileAttributes had) throws IOException {
        PosixFileAttributes has = successor.readAttributes();
        if (!has.group().equals(had.group())) {
            try {
                successor.setGroup(had.group());
            } catch (NoSuchFileException overtaken) {
                throw overtaken;
            } catch (FileSystemException notAMember) {
                warn("group", "add this user to the group " + had.group().getName());
            }
        }
        if (!has.owner().equals(had.owner())) {
            warn("owner", "write as " + had.owner().getName() + ", or give readers access by the group");
        }
    }

    private static PosixFileAttributeView view(Path file) {
        return Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    }

    private void warn(String lost, String remedy) {
        if (warned.compareAndSet(false, true)) {
            LOG.warn("file-attributes-not-kept file={} lost=\"{}\": {}", LogText.word(path), lost, remedy);
        }
    }
}
