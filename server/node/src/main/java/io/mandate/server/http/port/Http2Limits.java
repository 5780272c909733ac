package io.mandate.server.http.port;

import io.mandate.server.meter.Refusals;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.util.concurrent.TimeUnit;

/**
 * Enforces limits on one HTTP/2 connection by observing its frames. It cancels the handshake timeout at the first
 * SETTINGS frame, charges partly received gRPC messages to {@link UnfinishedRequests}, and closes a connection that
 * cancels streams too fast (CVE-2023-44487, "rapid reset").
 */
final class Http2Limits extends Http2FrameListenerDecorator {
    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final long resetsMax;
    private final Refusals refusals;
    private final Runnable handshakeDone;
    private final UnfinishedRequests.Share share;
    private final IntObjectMap<Framing> framings = new IntObjectHashMap<>();
    private long windowStartNanos = System.nanoTime();
    private long resets;

    /**
     * Creates the limits of a connection. In half a minute, a client may cancel twice as many streams as it may have
     * open.
     */
    Http2Limits(Http2ConnectionDecoder decoder, HttpConnection.Site site, Runnable handshakeDone) {
        super(decoder.frameListener());
        this.resetsMax = 2L * site.limits().streamsPerConnectionMax();
        this.refusals = site.refusals();
        this.share = site.unfinished().new Share();
        decoder.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                Framing framing = framings.remove(stream.id());
                if (framing != null) {
                    share.release(framing.received);
                }
            }
        });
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

    @Override
    public int onDataRead(ChannelHandlerContext context, int stream, ByteBuf data, int padding, boolean last)
            throws Http2Exception {
        Framing framing = last ? framings.get(stream) : framings.computeIfAbsent(stream, first -> new Framing());
        if (framing != null) {
            long before = framing.received;
            framing.follow(data);
            share.add(context, framing.received - before);
        }
        return super.onDataRead(context, stream, data, padding, last);
    }

    /** Where a stream is in its present message of gRPC: flag (1) | length (4) | content. */
    private static final class Framing {
        private static final int PREFIX_BYTES = 5;

        private long received;
        private int length;

        void follow(ByteBuf data) {
            for (int at = data.readerIndex(); at < data.writerIndex(); ) {
                int step = 1;
                if (received < PREFIX_BYTES) {
                    length = (length << Byte.SIZE) | data.getUnsignedByte(at);
                } else {
                    step = (int) Math.min(data.writerIndex() - at, size() - received);
                }
                at += step;
                received = received + step == size() ? 0 : received + step;
            }
        }

        private long size() {
            return PREFIX_BYTES + Integer.toUnsignedLong(length);
        }
    }
}
