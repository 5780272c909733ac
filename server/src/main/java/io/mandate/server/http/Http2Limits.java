package io.mandate.server.http;

import io.mandate.server.meter.Refusals;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Settings;
import java.util.concurrent.TimeUnit;

/**
 * Ends the deadline of a handshake with the first settings, and closes a connection that opens and cancels streams
 * faster than any client needs to (CVE-2023-44487, "rapid reset").
 */
final class Http2Limits extends Http2FrameListenerDecorator {
    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final long resetsMax;
    private final Refusals refusals;
    private final Runnable handshakeDone;
    private long windowStartNanos = System.nanoTime();
    private long resets;

    /** A client may cancel all its streams twice in half a minute. */
    Http2Limits(Http2FrameListener next, PortLimits limits, Refusals refusals, Runnable handshakeDone) {
        super(next);
        this.resetsMax = 2L * limits.streamsPerConnectionMax();
        this.refusals = refusals;
        this.handshakeDone = handshakeDone;
    }

    @Override
    public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) throws Http2Exception {
        handshakeDone.run();
        super.onSettingsRead(context, settings);
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext context, int stream, long code) throws Http2Exception {
        long nowNanos = System.nanoTime();
        if (nowNanos - windowStartNanos > WINDOW_NANOS) {
            windowStartNanos = nowNanos;
            resets = 0;
        }
        super.onRstStreamRead(context, stream, code);
        if (resets++ == resetsMax) {
            refusals.add(Refusals.Kind.RAPID_RESET, context.channel().remoteAddress(), resets + " cancelled streams");
            context.close();
        }
    }
}
