package io.mandate.server.http.port;

import io.grpc.Status;
import io.mandate.server.http.gateway.GatewayJson;
import io.mandate.server.http.pages.HttpExchange;
import io.mandate.server.http.pages.Page;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;

/**
 * Adds a text that names the size limit to the response with which Netty refuses an oversized HTTP body. Netty's own
 * response is empty.
 */
final class BodyLimitText extends ChannelOutboundHandlerAdapter {
    private final int bodyBytesMax;

    BodyLimitText(int bodyBytesMax) {
        this.bodyBytesMax = bodyBytesMax;
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (!(message instanceof FullHttpResponse empty)
                || !empty.status().equals(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE)) {
            context.write(message, promise);
            return;
        }
        Page.Response error =
                GatewayJson.error(Status.RESOURCE_EXHAUSTED.withDescription("mandate: the body has more than "
                        + bodyBytesMax + " bytes: divide the request, or raise --max-request-bytes"));
        FullHttpResponse explained = empty.replace(HttpExchange.bytes(error.body()));
        empty.release();
        explained.headers().set(HttpHeaderNames.CONTENT_TYPE, error.contentType());
        HttpUtil.setContentLength(explained, explained.content().readableBytes());
        context.write(explained, promise);
    }
}
