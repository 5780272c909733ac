package io.mandate.server.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.CoalescingBufferQueue;
import io.netty.handler.ssl.SslHandler;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;

/**
 * Encrypts a large answer in pieces, between which the loop serves its other connections and its timers. Netty alone
 * goes on for as long as the other side reads, and a client that decrypts faster than the node encrypts never stops it.
 *
 * <p>Bytes that wait here count against the channel's writability. So HTTP/2 keeps the rest of an answer in its stream,
 * and the connection's other streams get their share. Runs on the connection's loop.
 */
final class PacedSslHandler extends SslHandler {
    /**
     * The most bytes that are encrypted in one iteration of the loop. That takes a few milliseconds until the JVM has
     * compiled the cipher, and less than one afterwards. A smaller value would starve large answers on a loop that has
     * an fsync in each iteration.
     */
    static final int ITERATION_BYTES_MAX = 256 << 10;

    private final CoalescingBufferQueue waiting;

    /**
     * The bytes passed on for encryption since the last pause. They are counted across iterations, so that a small
     * answer needs no timer to reset the count.
     */
    private int passedBytes;

    PacedSslHandler(Channel channel, SSLEngine engine, Executor handshakes) {
        super(engine, handshakes);
        this.waiting = new CoalescingBufferQueue(channel, /* initSize= */ 4, /* updateWritability= */ true);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) throws Exception {
        if (!(message instanceof ByteBuf bytes)) {
            super.write(context, message, promise);
        } else if (!waiting.isEmpty()) {
            waiting.add(bytes, promise);
        } else if (bytes.readableBytes() > ITERATION_BYTES_MAX - passedBytes) {
            waiting.add(bytes, promise);
            resumeInNextIteration(context);
        } else {
            passedBytes += bytes.readableBytes();
            super.write(context, bytes, promise);
        }
    }

    /**
     * Schedules the next piece with a timer, which runs after the loop has read its sockets. A plain task would run
     * before that.
     */
    private void resumeInNextIteration(ChannelHandlerContext context) {
        context.executor().schedule(() -> resume(context), 0, TimeUnit.NANOSECONDS);
    }

    private void resume(ChannelHandlerContext context) {
        if (waiting.isEmpty()) {
            return;
        }
        try {
            pass(context, ITERATION_BYTES_MAX);
            if (!waiting.isEmpty()) {
                resumeInNextIteration(context);
            }
            flush(context);
        } catch (Exception | OutOfMemoryError failed) {
            // A piece may be missing, so nothing must follow it.
            context.close();
            waiting.releaseAndFailAll(failed);
        }
    }

    private void pass(ChannelHandlerContext context, int bytesMax) throws Exception {
        ChannelPromise written = context.newPromise();
        ByteBuf piece = waiting.remove(bytesMax, written);
        passedBytes = piece.readableBytes();
        super.write(context, piece, written);
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) throws Exception {
        try {
            if (!waiting.isEmpty()) {
                pass(context, Integer.MAX_VALUE);
                flush(context);
            }
        } finally {
            super.close(context, promise);
        }
    }

    @Override
    public void handlerRemoved0(ChannelHandlerContext context) throws Exception {
        if (!waiting.isEmpty()) {
            waiting.releaseAndFailAll(new ClosedChannelException());
        }
        super.handlerRemoved0(context);
    }
}
