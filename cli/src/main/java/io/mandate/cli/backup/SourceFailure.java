package io.mandate.cli.backup;

import io.grpc.Status;

/** Thrown if the source of a copy has failed or has ended the watch. The copy retries if the failure is transient. */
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
