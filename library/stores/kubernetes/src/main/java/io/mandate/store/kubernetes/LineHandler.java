package io.mandate.store.kubernetes;

import io.mandate.store.support.HttpRequests;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpResponse.ResponseInfo;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Flow;
import java.util.function.Consumer;

/**
 * An HTTP body handler for Kubernetes watch streams. It passes each line of a successful response to a callback as the
 * line arrives, and returns the body of an error response as a string.
 */
final class LineHandler implements BodyHandler<String>, Flow.Subscriber<String> {
    private static final int OK = 200;

    private final Consumer<String> line;

    LineHandler(Consumer<String> line) {
        this.line = line;
    }

    @Override
    public BodySubscriber<String> apply(ResponseInfo head) {
        return head.statusCode() == OK
                ? BodySubscribers.fromLineSubscriber(this, lines -> "", StandardCharsets.UTF_8, null)
                : HttpRequests.text().apply(head);
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(String next) {
        line.accept(next);
    }

    /** Does nothing, because the response's future reports the same failure. */
    @Override
    public void onError(Throwable failure) {}

    @Override
    public void onComplete() {}
}
