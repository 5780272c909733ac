package io.mandate.server.etcd.call;

import io.grpc.Context;
import io.grpc.ServerCall;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the events of a gRPC call that {@link ElectionWait} delays during a Raft election, and starts later on
 * another thread. Events wait until then, and reach the service in their order and one at a time, as gRPC promises. Few
 * can wait: no message is requested before the start. Thread-safe.
 */
final class HeldCall<ReqT> extends ServerCall.Listener<ReqT> {
    private final Context context = Context.current();
    private final Queue<Consumer<ServerCall.Listener<ReqT>>> events = new ArrayDeque<>();

    /** The service's listener; null until all buffered events have been delivered to it. */
    private ServerCall.@Nullable Listener<ReqT> started;

    /** Starts the call in the context in which it has arrived, and delivers the events that have waited. */
    void start(Supplier<ServerCall.Listener<ReqT>> service) {
        context.run(() -> {
            ServerCall.Listener<ReqT> listener = service.get();
            for (var event = nextOrPassTo(listener); event != null; event = nextOrPassTo(listener)) {
                event.accept(listener);
            }
        });
    }

    private synchronized @Nullable Consumer<ServerCall.Listener<ReqT>> nextOrPassTo(
            ServerCall.Listener<ReqT> listener) {
        if (events.isEmpty()) {
            started = listener;
        }
        return events.poll();
    }

    private void deliver(Consumer<ServerCall.Listener<ReqT>> event) {
        ServerCall.Listener<ReqT> listener;
        synchronized (this) {
            listener = started;
            if (listener == null) {
                events.add(event);
                return;
            }
        }
        event.accept(listener);
    }

    @Override
    public void onMessage(ReqT message) {
        deliver(listener -> listener.onMessage(message));
    }

    @Override
    public void onHalfClose() {
        deliver(ServerCall.Listener::onHalfClose);
    }

    @Override
    public void onCancel() {
        deliver(ServerCall.Listener::onCancel);
    }

    @Override
    public void onComplete() {
        deliver(ServerCall.Listener::onComplete);
    }

    @Override
    public void onReady() {
        deliver(ServerCall.Listener::onReady);
    }
}
