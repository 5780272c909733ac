package io.mandate.store.aws;

import io.mandate.election.store.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;

/**
 * Says why a request has failed, and what to do. Immutable.
 *
 * @param store its name in messages
 * @param service such as "DynamoDB"
 * @param timeout of a request
 * @param remedy what to do about an error with this code, if the service has one of its own; or empty
 */
public record AwsFailures(String store, String service, Duration timeout, UnaryOperator<String> remedy) {
    private static final Set<String> OF_CREDENTIALS = Set.of(
            "UnrecognizedClientException",
            "InvalidSignatureException",
            "MissingAuthenticationTokenException",
            "ExpiredTokenException",
            "InvalidAccessKeyId",
            "SignatureDoesNotMatch",
            "ExpiredToken",
            "InvalidToken",
            "RequestTimeTooSkewed");

    /** What follows the first sentence: advice, and all places where the SDK has looked for a region. */
    private static final Pattern DETAILS = Pattern.compile("(?s)\\. .*| from any of the providers.*| \\(SDK Attempt.*");

    private static final String FOR_THE_SDK = "set AWS_REGION, and give this process a role or keys";

    /**
     * Of a request.
     *
     * @param request such as "read an item"
     * @param sent whether the SDK had a region and credentials
     */
    StoreException of(String request, boolean sent, Throwable failure) {
        return failure instanceof StoreException explained
                ? explained
                : new StoreException(store + " did not " + request + ": " + reason(sent, failure), failure);
    }

    private String reason(boolean sent, Throwable failure) {
        if (failure instanceof AwsServiceException refused && refused.awsErrorDetails() != null) {
            String code = String.valueOf(refused.awsErrorDetails().errorCode());
            String advice = OF_CREDENTIALS.contains(code)
                    ? "correct the credentials of this process, or the clock of this host"
                    : remedy.apply(code);
            return code + " (" + refused.awsErrorDetails().errorMessage() + ")" + (advice.isEmpty() ? "" : "; ")
                    + advice;
        }
        boolean late = failure instanceof TimeoutException || failure instanceof ApiCallTimeoutException;
        if (late && !sent) {
            return "the AWS SDK was not ready within " + timeout.toMillis() + " ms; if that stays so, " + FOR_THE_SDK;
        }
        return late
                ? "no answer within " + timeout.toMillis() + " ms; " + forTheNetwork()
                : DETAILS.matcher(String.valueOf(failure.getMessage())).replaceAll("") + "; "
                        + (failure.getCause() instanceof IOException ? forTheNetwork() : FOR_THE_SDK);
    }

    private String forTheNetwork() {
        return "see whether this host reaches " + service;
    }
}
