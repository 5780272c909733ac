package io.mandate.cli.backup;

import io.grpc.Status;

/** The source of a copy has failed or has ended the watch, which the copy may outlast. */
final class SourceFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Status status;

    SourceFailure(Status status) {
        super(status.toString());
        this.status = status;
    }

    Status status() {
        return status;
    }
}
