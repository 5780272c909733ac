package io.mandate.server.http.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;

/**
 * Merges the small buffers of one flush into a larger one. HTTP/2 writes six buffers for each response, and copying
 * them is cheaper than queueing each on the socket. Confined to the connection's loop.
 */
final class SmallWrites extends ChannelOutboundHandlerAdapter {
    static final int SMALL_BYTES_MAX = 1 << 10;

    /**
     * The buffered bytes at which they are written without waiting for a flush. They are bounded because Netty does not
     * count them when it decides whether the connection is writable.
     */
    static final int WAITING_BYTES_MAX = 16 << 10;

    private final List<ByteBuf> waiting = new ArrayList<>();
    private List<ChannelPromise> promises = new ArrayList<>();
    private int waitingBytes;

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof ByteBuf small && small.readableBytes() <= SMALL_BYTES_MAX) {
            waiting.add(small);
            promises.add(promise);
            waitingBytes += small.readableBytes();
            if (waitingBytes >= WAITING_BYTES_MAX) {
                writeWaiting(context);
            }
        } else {
            writeWaiting(context);
            context.write(message, promise);
        }
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        writeWaiting(context);
        context.flush();
    }

    private void writeWaiting(ChannelHandlerContext context) {
        if (waiting.isEmpty()) {
            return;
        }
        ByteBuf joined = context.alloc().ioBuffer(waitingBytes);
        for (ByteBuf small : waiting) {
            joined.writeBytes(small);
        }
        List<ChannelPromise> theirs = releaseWaiting();
        context.write(joined).addListener(written -> {
            for (ChannelPromise promise : theirs) {
                if (written.isSuccess()) {
                    promise.trySuccess();
                } else {
                    promise.tryFailure(written.cause());
                }
            }
        });
    }

    /** Releases the waiting buffers, and returns their promises for the caller to complete. */
    private List<ChannelPromise> releaseWaiting() {
        for (ByteBuf small : waiting) {
            small.release();
        }
        waiting.clear();
        waitingBytes = 0;
        List<ChannelPromise> theirs = promises;
        promises = new ArrayList<>();
        return theirs;
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        releaseWaiting().forEach(promise -> promise.tryFailure(new ClosedChannelException()));
    }
}
