package io.mandate.server.files;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/** Describes disk errors to an operator. Some exceptions carry the reason in the name of their class only. */
public final class DiskFault {
    private DiskFault() {}

    /**
     * Describes a failure. An {@link IOException} is described by its reason, without its class name. Other exceptions,
     * such as those of bugs, keep their class name.
     */
    public static String reason(Throwable failed) {
        if (!(failed instanceof IOException)) {
            return failed.toString();
        }
        if (failed instanceof FileSystemException fault) {
            return fault.getFile() == null ? kind(fault) : fault.getFile() + ": " + kind(fault);
        }
        String message = failed.getMessage();
        return message == null ? failed.toString() : message;
    }

    /**
     * Whether a file could not be opened because the process or the system has no descriptor left. The disk is then not
     * at fault. The JDK gives only the text of {@code EMFILE} and {@code ENFILE}.
     */
    public static boolean isLackOfDescriptors(Throwable failed) {
        for (Throwable cause = failed; cause != null; cause = cause.getCause()) {
            String text = String.valueOf(cause.getMessage());
            if (cause instanceof IOException
                    && (text.contains("Too many open files") || text.contains("No file descriptors available"))) {
                return true;
            }
        }
        return false;
    }

    private static String kind(FileSystemException fault) {
        if (fault instanceof AccessDeniedException) {
            return "permission denied";
        }
        if (fault instanceof NoSuchFileException) {
            return "no such file or directory";
        }
        if (fault instanceof FileAlreadyExistsException) {
            return "already exists";
        }
        if (fault instanceof NotDirectoryException) {
            return "not a directory";
        }
        String reason = fault.getReason();
        return reason == null ? fault.getClass().getSimpleName() : reason;
    }
}
