package io.mandate.bench.harness;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.mandate.etcdapi.KVGrpc;
import io.mandate.etcdapi.PutRequest;
import io.mandate.etcdapi.PutResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * An acknowledged put, with the time when it was sent.
 *
 * @param sentNanos on the clock of {@link System#nanoTime}
 */
public record TimedPut(long revision, long sentNanos) {
    public static final long SECONDS_MAX = 10;

    private static final ByteString VALUE = ByteString.copyFrom(new byte[100]);

    /** Sends a put and waits for the answer. */
    public static TimedPut send(Channel channel, ByteString key)
            throws InterruptedException, ExecutionException, TimeoutException {
        CompletableFuture<TimedPut> answered = new CompletableFuture<>();
        PutRequest request = PutRequest.newBuilder().setKey(key).setValue(VALUE).build();
        long sentNanos = System.nanoTime();
        ClientCalls.asyncUnaryCall(
                channel.newCall(KVGrpc.getPutMethod(), CallOptions.DEFAULT),
                request,
                new StreamObserver<PutResponse>() {
                    @Override
                    public void onNext(PutResponse answer) {
                        answered.complete(new TimedPut(answer.getHeader().getRevision(), sentNanos));
                    }

                    @Override
                    public void onError(Throwable error) {
                        answered.completeExceptionally(error);
                    }

                    @Override
                    public void onCompleted() {
                        answered.completeExceptionally(new IllegalStateException("no answer to a put"));
                    }
                });
        return answered.get(SECONDS_MAX, TimeUnit.SECONDS);
    }
}
