package io.mandate.cli.client;

import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.stream.Collectors;

/** No member of a store answered a request. */
final class NoAnswerException extends Exception {
    private static final long serialVersionUID = 1L;

    private static final String UNABLE_REMEDY = "are a majority of its members running, and can they reach each other?";

    private final transient List<MemberFailure> failures;
    private final long timeoutMillis;

    /** @param failures one for each member that was tried; not empty */
    NoAnswerException(List<MemberFailure> failures, long timeoutMillis) {
        super("no member of the store answered");
        this.failures = List.copyOf(failures);
        this.timeoutMillis = timeoutMillis;
    }

    /** Whether every connection attempt failed outright, and not by a timeout. Waiting does not help in that case. */
    boolean areAllRefused() {
        return failures.stream().allMatch(MemberFailure::isRefusedConnection);
    }

    /** Whether no member sent any answer. */
    boolean areAllSilent() {
        return failures.stream().noneMatch(MemberFailure::isHeard);
    }

    /** Returns a text that lists each member with its failure. */
    String reasons() {
        return failures.stream().map(Throwable::getMessage).collect(Collectors.joining(", "));
    }

    StatusRuntimeException asStatus(Remedies remedies) {
        boolean noneReached = failures.stream().noneMatch(MemberFailure::isSent);
        String late = areAllRefused() ? "" : "no answer within --timeout of " + timeoutMillis + " ms: ";
        String unreached = reasons().matches("(?is).*(tls|certif|closed|reset|alert|subject alt).*")
                ? remedies.tls()
                : remedies.unreachable();
        return failures.getLast()
                .status()
                .withDescription(late + reasons() + "; " + (noneReached ? unreached : UNABLE_REMEDY))
                .asRuntimeException();
    }
}
