package io.mandate.store.etcd;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.TxnRequest;
import io.mandate.etcdapi.TxnResponse;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A channel on which the transactions of a guard meet faults. They lose their request ids, which etcd ignores. */
final class FaultyChannel extends ManagedChannel {
    /** Has the store execute a transaction, now or later. */
    interface Delivery {
        TxnResponse execute();
    }

    /** What happens to one transaction. */
    interface Fault {
        TxnResponse on(Delivery deliver);
    }

    static final Fault LOSE_ANSWER = deliver -> {
        deliver.execute();
        throw Status.UNAVAILABLE.asRuntimeException();
    };

    final Queue<Fault> faults = new ConcurrentLinkedQueue<>();

    /** Whether every other request is refused from now on. */
    volatile boolean refusesReads;

    private final ManagedChannel real;

    FaultyChannel(ManagedChannel real) {
        this.real = real;
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        if (method.equals(KVGrpc.getTxnMethod())) {
            return new Answered<>(request -> answer((TxnRequest) request));
        }
        if (refusesReads && method.equals(KVGrpc.getRangeMethod())) {
            return new Answered<>(request -> {
                throw Status.PERMISSION_DENIED.asRuntimeException();
            });
        }
        return real.newCall(method, options);
    }

    private TxnResponse answer(TxnRequest request) {
        boolean ofGuard = request.getCompareList().stream()
                .anyMatch(compare -> compare.getKey().toStringUtf8().contains("/mandate/mark/"));
        Fault fault = ofGuard ? faults.poll() : null;
        Delivery deliver = () -> KVGrpc.newBlockingStub(real).txn(request);
        return fault == null ? deliver.execute() : fault.on(deliver);
    }

    /** A call with one request and one answer. */
    private static final class Answered<Q, A> extends ClientCall<Q, A> {
        private final Function<Q, Object> server;
        private final CompletableFuture<Listener<A>> listener = new CompletableFuture<>();

        Answered(Function<Q, Object> server) {
            this.server = server;
        }

        @Override
        public void start(Listener<A> given, Metadata headers) {
            listener.complete(given);
        }

        @Override
        @SuppressWarnings("unchecked") // The channel answers each method with its own type.
        public void sendMessage(Q request) {
            new Thread(
                            () -> {
                                try {
                                    listener.join().onMessage((A) server.apply(request));
                                    listener.join().onClose(Status.OK, new Metadata());
                                } catch (StatusRuntimeException failed) {
                                    listener.join().onClose(failed.getStatus(), new Metadata());
                                }
                            },
                            "faulty-channel")
                    .start();
        }

        @Override
        public void request(int messages) {}

        @Override
        public void cancel(@Nullable String message, @Nullable Throwable cause) {}

        @Override
        public void halfClose() {}
    }

    @Override
    public String authority() {
        return real.authority();
    }

    @Override
    public ManagedChannel shutdown() {
        real.shutdown();
        return this;
    }

    @Override
    public ManagedChannel shutdownNow() {
        real.shutdownNow();
        return this;
    }

    @Override
    public boolean isShutdown() {
        return real.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return real.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return real.awaitTermination(timeout, unit);
    }
}
