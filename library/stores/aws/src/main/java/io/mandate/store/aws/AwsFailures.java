package io.mandate.store.aws;

import io.mandate.election.store.StoreException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/**
 * Translates AWS SDK failures into a {@link StoreException} whose message gives the cause and a remedy. Immutable.
 *
 * @param store the store's name in messages
 * @param service the service's name, such as "DynamoDB"
 * @param timeout the timeout of one request
 * @param remedy maps a service-specific error code to advice, or to an empty string
 */
public record AwsFailures(String store, String service, Duration timeout, UnaryOperator<String> remedy) {
    /**
     * Matches the parts of an SDK message to omit: all after the first sentence, such as advice and the places where
     * the SDK has looked for a region.
     */
    private static final Pattern DETAILS =
            Pattern.compile("(?s)\\.( .*|$)| from any of the providers.*| \\((SDK Attempt|Service:).*");

    /**
     * Returns the exception for a failed request.
     *
     * @param request what the request does, such as "read an item"
     * @param mayLackTls the result of {@link AwsClient#mayLackTls}
     */
    StoreException of(String request, Throwable failure, boolean mayLackTls) {
        if (failure instanceof StoreException explained) {
            return explained;
        }
        // Use the cause if it is a StoreException, because the SDK wraps the exceptions of a credentials provider.
        return failure.getCause() instanceof StoreException explained
                ? explained
                : failed(request, reason(failure, mayLackTls), failure);
    }

    /**
     * Returns the exception for a request that has timed out.
     *
     * @param sent whether the request was handed to the SDK
     * @param awaited the source of credentials that has not answered yet, or an empty string
     */
    StoreException late(String request, Duration limit, boolean sent, String awaited, Throwable failure) {
        String within = " within " + limit.toMillis() + " ms; ";
        if (!awaited.isEmpty()) {
            return failed(request, awaited + " gave no credentials" + within + "see whether it answers", failure);
        }
        return failed(
                request,
                sent
                        ? "no answer" + within + forTheNetwork() + ", or allow it more time"
                        : "the AWS SDK was not ready" + within + "see whether this host is overloaded, or ask again",
                failure);
    }

    private StoreException failed(String request, String reason, Throwable failure) {
        return new StoreException(store + " did not " + request + ": " + reason, failure);
    }

    private String reason(Throwable failure, boolean mayLackTls) {
        if (failure instanceof AwsServiceException refused && refused.awsErrorDetails() != null) {
            String code = Repeats.code(failure);
            String advice = Repeats.refusesCredentials(failure)
                    ? "correct the credentials of this process, or the clock of this host"
                    : remedy.apply(code);
            String said = refused.awsErrorDetails().errorCode() == null
                    ? "status " + refused.statusCode()
                    : code + " (" + refused.awsErrorDetails().errorMessage() + ")";
            return said + (advice.isEmpty() ? "" : "; ") + advice;
        }
        String gist = gist(failure);
        if (gist.startsWith("Unable to load region")) {
            return gist + "; set AWS_REGION, or name the region in the address";
        }
        if (gist.startsWith("Unable to load credentials")) {
            return gist + "; give the client a role or keys";
        }
        // Suggest TLS for any failure after connecting, because the SDK often reports a failed handshake as a closed
        // connection, without its cause.
        boolean reached =
                !(failure.getCause() instanceof ConnectException || failure.getCause() instanceof UnknownHostException);
        if (mayLackTls && reached) {
            return gist + "; see whether the server has TLS with a certificate that this JVM trusts,"
                    + " and begin the endpoint with http:// if it has no TLS";
        }
        return gist + "; " + forTheNetwork();
    }

    /** Returns the first sentence of the SDK's error message. */
    static String gist(Throwable failure) {
        return DETAILS.matcher(failure.getMessage() == null ? failure.toString() : failure.getMessage())
                .replaceAll("");
    }

    private String forTheNetwork() {
        return "see whether this host reaches " + service;
    }
}
