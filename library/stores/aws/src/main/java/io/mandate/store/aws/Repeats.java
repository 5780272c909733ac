package io.mandate.store.aws;

import io.mandate.election.spi.retry.Backoff;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.Crc32MismatchException;

/**
 * The retry policy for AWS requests: which failures are retried, and after what pause. The SDK's own retries are
 * disabled, because they would repeat a write that may have taken effect. Their backoff also outlasts the request
 * timeout, so throttling would be reported as a timeout.
 */
public final class Repeats {
    static final int ATTEMPTS_MAX = 4;

    private static final Backoff PAUSES = Backoff.between(Duration.ofMillis(25), Duration.ofMillis(100));

    private static final int TOO_MANY_REQUESTS = 429;

    /**
     * The extra pause after status 429. Cloudflare R2 answers 429 to a second write of an object within a second, so
     * the pauses between all attempts must add up to more than that. S3 and DynamoDB throttle with other statuses.
     */
    private static final long RATE_LIMIT_PAUSE_MILLIS = 1_050 / (ATTEMPTS_MAX - 1);

    private static final Set<String> OF_CREDENTIALS = Set.of(
            "UnrecognizedClientException",
            "InvalidSignatureException",
            "MissingAuthenticationTokenException",
            "ExpiredTokenException",
            "InvalidAccessKeyId",
            "SignatureDoesNotMatch",
            "ExpiredToken",
            "InvalidToken",
            "InvalidTokenId",
            "TokenRefreshRequired",
            "RequestTimeTooSkewed");

    private Repeats() {}

    /** Returns the error code in the service's response, or an empty string if there was no response. */
    public static String code(Throwable failure) {
        return failure instanceof AwsServiceException refused && refused.awsErrorDetails() != null
                ? String.valueOf(refused.awsErrorDetails().errorCode())
                : "";
    }

    static boolean refusesCredentials(Throwable failure) {
        return OF_CREDENTIALS.contains(code(failure));
    }

    /** Whether a write was certainly rejected and may be retried. A 5xx status, even S3's SlowDown, is no proof. */
    static boolean ofWrite(Throwable failure) {
        return failure instanceof AwsServiceException refused
                && refused.statusCode() < 500
                && (refused.isThrottlingException() || refusesCredentials(failure));
    }

    static boolean ofRead(Throwable failure) {
        return ofWrite(failure)
                || (failure instanceof AwsServiceException refused && refused.statusCode() >= 500)
                || isOfNetwork(failure);
    }

    static boolean isOfNetwork(Throwable failure) {
        return failure instanceof Crc32MismatchException
                || failure instanceof IOException
                || failure.getCause() instanceof IOException
                || failure.getCause() instanceof UncheckedIOException;
    }

    /** Returns a random pause before the next attempt: up to 25 ms, then 50 ms, and from then on 100 ms. */
    public static long pauseMillis(int attempts) {
        return PAUSES.pause(attempts - 1, ThreadLocalRandom.current()).toMillis();
    }

    static long pauseMillisAfter(Throwable failure, int attempts) {
        boolean rateLimited =
                failure instanceof AwsServiceException refused && refused.statusCode() == TOO_MANY_REQUESTS;
        return pauseMillis(attempts) + (rateLimited ? RATE_LIMIT_PAUSE_MILLIS : 0);
    }
}
