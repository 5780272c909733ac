package io.mandate.store.azure;

import io.mandate.election.spi.retry.Causes;
import io.mandate.election.store.RequestTimeout;
import io.mandate.election.store.StoreException;
import io.mandate.store.support.HttpRequests;
import io.mandate.store.support.RenewedCredential;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Sends authorized HTTP requests to Azure Blob Storage. If Azure rejects the credential, the request had no effect, so
 * it is retried once within the same timeout if a newer credential is available. Thread-safe.
 */
final class BlobClient implements AutoCloseable {
    /** The version of the Azure Storage API that the requests use. All later versions include its features. */
    private static final String PROTOCOL = "2021-12-02";

    /** The date format that Azure requires, with two digits for the day. */
    private static final DateTimeFormatter DATE =
            DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ENGLISH);

    private static final int UNAUTHORIZED = 401;

    private final AzureBlobOptions options;
    private final Failures failures;
    private final RenewedCredential<String> secrets;
    private final RequestTimeout timeout;
    private final HttpRequests requests;

    /**
     * Creates the client.
     *
     * @param tls the TLS context with the trusted CAs, or null for the JVM's defaults
     */
    BlobClient(AzureBlobOptions options, @Nullable SSLContext tls) {
        this.options = options;
        this.timeout = new RequestTimeout(options.timeout(), options.timeoutFollowsTtl());
        this.failures = new Failures(options);
        this.secrets = options.credential().secrets(options);
        this.requests = new HttpRequests(options.store(), "mandate-azure-blob", timeout, tls, this::remedy);
    }

    RequestTimeout timeout() {
        return timeout;
    }

    private String remedy(Throwable failure) {
        return failure instanceof TimeoutException && secrets.isFetching()
                ? "the source of its credential has not answered yet; see why that is slow, or allow more time"
                : failures.withoutAnswer(failure);
    }

    /**
     * Sends a request, and returns the response whatever its status. If there is no response, the stage fails with a
     * {@link StoreException}.
     */
    CompletableFuture<HttpResponse<String>> send(boolean forLease, BlobRequest request) {
        Call call = new Call(forLease, request);
        requests.ask(forLease, () -> call.with(secrets.get())).whenComplete((response, failure) -> {
            if (failure == null && refusesCredential(response)) {
                call.repeat(response);
            } else {
                call.end(response, failure);
            }
        });
        return call.answer
                .orTimeout(timeout.present().toNanos(), TimeUnit.NANOSECONDS)
                .exceptionally(failure -> {
                    throw failure instanceof StoreException known
                            ? known
                            : new StoreException(options.store() + " has not answered within "
                                    + timeout.present().toMillis() + " ms: " + remedy(failure));
                });
    }

    /**
     * Whether Azure has refused the credential: a token with status 401, or a key or a signature with status 403 and
     * the code AuthenticationFailed.
     */
    private static boolean refusesCredential(HttpResponse<String> response) {
        return response.statusCode() == UNAUTHORIZED || Failures.code(response).equals("AuthenticationFailed");
    }

    @Override
    public void close() {
        requests.close();
    }

    private final class Call {
        private final boolean forLease;
        private final BlobRequest request;
        private final CompletableFuture<HttpResponse<String>> answer = new CompletableFuture<>();
        private volatile String used = "";

        Call(boolean forLease, BlobRequest request) {
            this.forLease = forLease;
            this.request = request;
        }

        /** Builds the authorized request. It is dated now, just before it is sent, because Azure refuses old dates. */
        HttpRequest with(String secret) {
            used = secret;
            BlobRequest dated = request.withHeader("x-ms-version", PROTOCOL)
                    .withHeader("x-ms-date", DATE.format(ZonedDateTime.now(ZoneOffset.UTC)));
            return options.credential()
                    .authorize(dated, options.account(), secret)
                    .toHttp();
        }

        void repeat(HttpResponse<String> refusal) {
            requests.ask(forLease, () -> {
                        String other = secrets.instead(used);
                        if (other.equals(used)) {
                            answer.complete(refusal);
                        }
                        if (answer.isDone()) {
                            throw new StoreException("nobody waits for this request any more");
                        }
                        return with(other);
                    })
                    .whenComplete(this::end);
        }

        void end(HttpResponse<String> response, @Nullable Throwable failure) {
            if (failure == null) {
                answer.complete(response);
            } else {
                answer.completeExceptionally(Causes.unwrap(failure));
            }
        }
    }
}
