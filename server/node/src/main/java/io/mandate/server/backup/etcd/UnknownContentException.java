package io.mandate.server.backup.etcd;

/**
 * Thrown if an etcd snapshot contains data that this release does not understand, and that an import would drop. The
 * snapshot is not necessarily damaged. The message names the data.
 */
final class UnknownContentException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnknownContentException(String content) {
        super(content);
    }
}
