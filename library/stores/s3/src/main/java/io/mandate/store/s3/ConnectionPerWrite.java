package io.mandate.store.s3;

import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;

/**
 * Ends each connection with its first write. MinIO closes the connection of a refused write without saying so, and the
 * next write that took it would be left without an answer.
 */
final class ConnectionPerWrite implements ExecutionInterceptor {
    @Override
    public SdkHttpRequest modifyHttpRequest(Context.ModifyHttpRequest context, ExecutionAttributes attributes) {
        SdkHttpRequest request = context.httpRequest();
        return request.method() == SdkHttpMethod.PUT
                ? request.toBuilder().putHeader("Connection", "close").build()
                : request;
    }
}
