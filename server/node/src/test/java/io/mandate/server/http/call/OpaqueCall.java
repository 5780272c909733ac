package io.mandate.server.http.call;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;

/** A wrapper that does not tell what it wraps. */
final class OpaqueCall<ReqT, RespT> extends ServerCall<ReqT, RespT> {
    private final ServerCall<ReqT, RespT> call;

    OpaqueCall(ServerCall<ReqT, RespT> call) {
        this.call = call;
    }

    @Override
    public void request(int messages) {
        call.request(messages);
    }

    @Override
    public void sendHeaders(Metadata headers) {
        call.sendHeaders(headers);
    }

    @Override
    public void sendMessage(RespT message) {
        call.sendMessage(message);
    }

    @Override
    public void close(Status status, Metadata trailers) {
        call.close(status, trailers);
    }

    @Override
    public boolean isReady() {
        return call.isReady();
    }

    @Override
    public boolean isCancelled() {
        return call.isCancelled();
    }

    @Override
    public Attributes getAttributes() {
        return call.getAttributes();
    }

    @Override
    public MethodDescriptor<ReqT, RespT> getMethodDescriptor() {
        return call.getMethodDescriptor();
    }
}
