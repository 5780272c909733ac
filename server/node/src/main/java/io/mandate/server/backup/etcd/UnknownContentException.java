package io.mandate.server.backup.etcd;

/** A snapshot has something that may be intact, and that a keyspace would lose. The message names it. */
final class UnknownContentException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnknownContentException(String content) {
        super(content);
    }
}
