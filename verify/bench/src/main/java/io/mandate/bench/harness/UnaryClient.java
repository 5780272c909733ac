package io.mandate.bench.harness;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.Optional;

/** A client whose operation is one unary call. */
public abstract class UnaryClient<Q, A> implements LoadClient {
    private final Channel channel;
    private final MethodDescriptor<Q, A> method;

    public UnaryClient(Channel channel, MethodDescriptor<Q, A> method) {
        this.channel = channel;
        this.method = method;
    }

    protected abstract Q request();

    /** Checks the answer, and returns why it is wrong, if it is. */
    protected abstract Optional<String> accept(A answer);

    @Override
    public final void issue(Callback callback) {
        ClientCalls.asyncUnaryCall(channel.newCall(method, CallOptions.DEFAULT), request(), new StreamObserver<A>() {
            private Optional<String> complaint = Optional.of("no answer");

            @Override
            public void onNext(A answer) {
                complaint = accept(answer);
            }

            @Override
            public void onError(Throwable error) {
                callback.failed(error.toString());
            }

            @Override
            public void onCompleted() {
                complaint.ifPresentOrElse(callback::failed, callback::succeeded);
            }
        });
    }
}
