package io.mandate.server.log;

import io.mandate.server.files.DiskFault;

/**
 * A write or an fsync failed. The log then refuses all writes: after a failed fsync it is unknown which of the pages
 * before it are on the disk, and the next fsync may succeed without them (LWN 752063, "PostgreSQL's fsync() surprise").
 */
public final class FailedLogException extends RuntimeException {
    FailedLogException(LogDisk disk, Throwable cause) {
        super(
                "the log in " + disk + " has failed and refuses writes: " + DiskFault.reason(cause)
                        + (DiskFault.isLackOfDescriptors(cause)
                                ? ". The disk is not at fault: raise the limit of open files, or find what leaks them"
                                : ". Repair the disk, or free space if it is full")
                        + ", and restart the node; acknowledged writes are not lost",
                cause);
    }
}
