package io.mandate.server.etcd.console;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.mandate.console.view.JobView;
import io.mandate.election.JobStatus;
import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.RefusedRequestException;
import io.mandate.election.store.StoreException;
import io.mandate.etcdapi.console.JobRequest;
import io.mandate.server.etcd.call.Requirement;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Handles the web console's requests to steer a scheduled job, with the permissions of the console's user. */
final class JobActions {
    private JobActions() {}

    /** Steers a job, and completes with its status. A refusal fails the future with a gRPC status. */
    static CompletableFuture<JobStatus> steer(CallerStore store, JobRequest request) {
        return store.caller()
                .authorize(Requirement.ANY_USER)
                .thenCompose(authorized -> {
                    if (store.caller().user().isEmpty()) {
                        throw refusal(
                                Status.FAILED_PRECONDITION,
                                "without users the console changes nothing: enable authentication, or use"
                                        + " 'mandate jobs'");
                    }
                    return JobView.steer(
                            store,
                            request.getElection(),
                            request.getName(),
                            request.getAction().name());
                })
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(translated(Causes.unwrap(failure))));
    }

    private static Throwable translated(Throwable failure) {
        return switch (failure) {
            case NoSuchElementException _ -> refusal(Status.NOT_FOUND, failure.getMessage());
            case IllegalArgumentException _ -> refusal(Status.INVALID_ARGUMENT, failure.getMessage());
            case RefusedRequestException _ -> refusal(Status.FAILED_PRECONDITION, failure.getMessage());
            case StoreException _ -> refusal(Status.ABORTED, failure.getMessage());
            default -> failure;
        };
    }

    private static StatusRuntimeException refusal(Status status, @Nullable String why) {
        return status.withDescription("mandate: " + why).asRuntimeException();
    }
}
