package io.mandate.store.support;

import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpResponse.ResponseInfo;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/**
 * Reads an HTTP response body as a string, and closes the connection after status 403, 421 or 5xx.
 *
 * <p>Java's HTTP client reuses a busy connection indefinitely. It would stay with a server that has lost its cluster or
 * become a secondary, although DNS or the load balancer now points to another one. The only way to close a single
 * connection is to cancel the body subscription before the client has seen the body's end.
 */
final class AnswerText implements BodySubscriber<String> {
    private static final int FORBIDDEN = 403;
    private static final int MISDIRECTED = 421;
    private static final int SERVER_ERROR = 500;

    private final BodySubscriber<String> text = BodySubscribers.ofString(StandardCharsets.UTF_8);
    private long bytesLeft;
    private Flow.@Nullable Subscription subscription;

    /** @param bytes the number of bytes after which the body counts as complete, and the connection is closed */
    private AnswerText(long bytes) {
        this.bytesLeft = bytes;
    }

    /**
     * Returns the subscriber for a response's body, as a {@link java.net.http.HttpResponse.BodyHandler} does. If a
     * response with one of the statuses above has no {@code Content-Length}, only the first part of its body is read.
     */
    static BodySubscriber<String> of(ResponseInfo head) {
        int status = head.statusCode();
        return status == FORBIDDEN || status == MISDIRECTED || status >= SERVER_ERROR
                ? new AnswerText(
                        head.headers().firstValueAsLong("Content-Length").orElse(1))
                : BodyHandlers.ofString().apply(head);
    }

    @Override
    public CompletionStage<String> getBody() {
        return text.getBody();
    }

    @Override
    public void onSubscribe(Flow.Subscription given) {
        subscription = given;
        text.onSubscribe(given);
        closeIfComplete();
    }

    @Override
    public void onNext(List<ByteBuffer> parts) {
        bytesLeft -= parts.stream().mapToLong(ByteBuffer::remaining).sum();
        text.onNext(parts);
        closeIfComplete();
    }

    private void closeIfComplete() {
        Flow.Subscription open = subscription;
        if (bytesLeft <= 0 && open != null) {
            subscription = null;
            text.onComplete();
            open.cancel();
        }
    }

    @Override
    public void onError(Throwable failure) {
        text.onError(failure);
    }

    @Override
    public void onComplete() {
        text.onComplete();
    }
}
