package io.mandate.store.aws;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscriber;
import org.reactivestreams.Subscription;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.http.async.AsyncExecuteRequest;
import software.amazon.awssdk.http.async.SdkAsyncHttpClient;
import software.amazon.awssdk.http.async.SdkAsyncHttpResponseHandler;
import software.amazon.awssdk.utils.AttributeMap;

/**
 * An HTTP client wrapper that discards the connection after a 412 (Precondition Failed) response. MinIO closes such a
 * connection without announcing it, and the next write that reused it would fail with an unknown outcome.
 *
 * <p>{@code Connection: close} in the request would not do: the SDK pools a connection unless the <em>answer</em> has
 * that header. But the SDK closes a connection whose response handler throws, so this wrapper throws from the handler.
 */
record ClosingAfterRefusal(SdkAsyncHttpClient client) implements SdkAsyncHttpClient {
    private static final int PRECONDITION_FAILED = 412;

    /** Lets the SDK build the wrapper, because the SDK closes only the HTTP clients that it has built itself. */
    record Factory(SdkAsyncHttpClient.Builder<?> builder) implements SdkAsyncHttpClient.Builder<Factory> {
        @Override
        public SdkAsyncHttpClient buildWithDefaults(AttributeMap defaults) {
            return new ClosingAfterRefusal(builder.buildWithDefaults(defaults));
        }
    }

    @Override
    public CompletableFuture<Void> execute(AsyncExecuteRequest request) {
        return client.execute(AsyncExecuteRequest.builder()
                .request(request.request())
                .requestContentPublisher(request.requestContentPublisher())
                .fullDuplex(request.fullDuplex())
                .httpExecutionAttributes(request.httpExecutionAttributes())
                .responseHandler(new Handler(request.responseHandler()))
                .build());
    }

    private static final class Handler implements SdkAsyncHttpResponseHandler {
        private final SdkAsyncHttpResponseHandler next;
        private boolean refused;

        Handler(SdkAsyncHttpResponseHandler next) {
            this.next = next;
        }

        @Override
        public void onHeaders(SdkHttpResponse response) {
            refused = response.statusCode() == PRECONDITION_FAILED;
            if (!refused) {
                next.onHeaders(response);
            }
        }

        @Override
        public void onStream(Publisher<ByteBuffer> body) {
            if (!refused) {
                next.onStream(body);
                return;
            }
            body.subscribe(new Cancelling());
            throw AwsServiceException.builder()
                    .statusCode(PRECONDITION_FAILED)
                    .awsErrorDetails(AwsErrorDetails.builder()
                            .errorCode("PreconditionFailed")
                            .build())
                    .build();
        }

        @Override
        public void onError(Throwable failure) {
            next.onError(failure);
        }
    }

    /** Discards a response body. Without a subscriber, the body would never release its Netty buffers. */
    private static final class Cancelling implements Subscriber<ByteBuffer> {
        @Override
        public void onSubscribe(Subscription subscription) {
            subscription.cancel();
        }

        @Override
        public void onNext(ByteBuffer unwanted) {}

        @Override
        public void onError(Throwable closed) {}

        @Override
        public void onComplete() {}
    }

    @Override
    public String clientName() {
        return client.clientName();
    }

    @Override
    public void close() {
        client.close();
    }
}
