package io.mandate.server.etcd.console;

import io.grpc.stub.ServerCallStreamObserver;
import io.mandate.etcdapi.console.View;
import io.mandate.etcdapi.console.ViewRequest;
import io.mandate.server.etcd.call.Caller;
import io.mandate.server.etcd.call.Requirement;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Streams updated views to one open web console. The next view is sent only when the browser has read the previous one,
 * and the user's permissions are checked again for each.
 */
final class ViewStream {
    private static final long PAUSE_NANOS_MIN = 500_000_000;

    /**
     * The pause after a view is at least this multiple of the time that building it took, so that one console uses at
     * most a tenth of the thread.
     */
    private static final int PAUSE_PER_WORK = 9;

    private final Caller caller;
    private final ViewRequest request;
    private final Section section;
    private final Supplier<View> heading;
    private final ServerCallStreamObserver<View> views;
    private final ScheduledExecutorService thread;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private long pauseNanos = PAUSE_NANOS_MIN;

    ViewStream(
            Caller caller,
            ViewRequest request,
            Section section,
            Supplier<View> heading,
            ServerCallStreamObserver<View> views,
            ScheduledExecutorService thread) {
        this.caller = caller;
        this.request = request;
        this.section = section;
        this.heading = heading;
        this.views = views;
        this.thread = thread;
        views.setOnCancelHandler(() -> ended.complete(null));
    }

    /** Completes when the client has gone, and fails with a refusal. */
    CompletableFuture<Void> run() {
        sendNext();
        return ended;
    }

    private void sendNext() {
        if (!ended.isDone()) {
            caller.authorizeLocally(Requirement.ANY_USER)
                    .thenComposeAsync(this::send, thread)
                    .thenRun(() -> thread.schedule(this::sendNext, pauseNanos, TimeUnit.NANOSECONDS))
                    .whenComplete((sent, failure) -> {
                        if (failure != null && !thread.isShutdown()) {
                            ended.completeExceptionally(failure);
                        }
                    });
        }
    }

    private CompletableFuture<Void> send(long usersVersion) {
        if (ended.isDone() || !views.isReady()) {
            return CompletableFuture.completedFuture(null);
        }
        long startNanos = System.nanoTime();
        CompletableFuture<View.Builder> view = section.view(request, caller);
        pauseNanos = Math.max(PAUSE_NANOS_MIN, PAUSE_PER_WORK * (System.nanoTime() - startNanos));
        // Drops the view if it may have been built with outdated users (invariant A1 in ARCHITECTURE.md). The view of
        // the nodes is exempt, because operators need it when there is no majority.
        if (!(section instanceof NodeSection)
                && (!caller.isUpToDate() || caller.check(Requirement.ANY_USER) != usersVersion)) {
            view = CompletableFuture.completedFuture(
                    View.newBuilder().setNotice("This node shows no data until it has caught up."));
        }
        return view.thenAcceptAsync(
                content -> views.onNext(
                        content.mergeFrom(heading.get()).setUser(caller.user()).build()),
                thread);
    }
}
