package io.mandate.store.aws;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.http.async.AsyncExecuteRequest;
import software.amazon.awssdk.http.async.SdkAsyncHttpClient;
import software.amazon.awssdk.utils.async.SimplePublisher;

class ClosingAfterRefusalTest {
    /** Netty keeps the buffers of a body until somebody takes or cancels it. */
    @Test
    void theBodyOfARefusalIsCancelled() {
        SimplePublisher<ByteBuffer> body = new SimplePublisher<>();
        CompletableFuture<Void> delivery = body.send(ByteBuffer.allocate(1));
        SdkAsyncHttpClient refusing = new SdkAsyncHttpClient() {
            @Override
            public CompletableFuture<Void> execute(AsyncExecuteRequest request) {
                request.responseHandler()
                        .onHeaders(SdkHttpResponse.builder().statusCode(412).build());
                request.responseHandler().onStream(body);
                return new CompletableFuture<>();
            }

            @Override
            public void close() {}
        };

        assertThatThrownBy(() -> new ClosingAfterRefusal(refusing)
                        .execute(AsyncExecuteRequest.builder().build()))
                .extracting(Repeats::code)
                .isEqualTo("PreconditionFailed");
        assertThat(delivery).isCancelled();
    }
}
