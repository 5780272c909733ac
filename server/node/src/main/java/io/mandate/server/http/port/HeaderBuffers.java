package io.mandate.server.http.port;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;

/**
 * Makes the headers of HTTP/2 on the heap, which is cheaper than a pool, since {@link SmallWrites} copies them at once.
 * Messages may wait for a slow client and are counted as direct memory, so they stay in the pool. gRPC asks for their
 * buffers with a maximum capacity, which tells them from headers. Thread-safe.
 */
final class HeaderBuffers extends AbstractByteBufAllocator {
    /** A frame's header, or the compressed headers of an answer. A buffer grows if it must. */
    private static final int HEADER_BYTES = 64;

    private final ByteBufAllocator pool;

    HeaderBuffers(ByteBufAllocator pool) {
        super(true);
        this.pool = pool;
    }

    @Override
    public ByteBuf buffer() {
        return buffer(HEADER_BYTES);
    }

    @Override
    public ByteBuf buffer(int initialCapacity) {
        return initialCapacity <= HEADER_BYTES
                ? new UnpooledHeapByteBuf(this, initialCapacity, Integer.MAX_VALUE)
                : pool.buffer(initialCapacity);
    }

    @Override
    protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
        return pool.heapBuffer(initialCapacity, maxCapacity);
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
        return pool.directBuffer(initialCapacity, maxCapacity);
    }

    @Override
    public boolean isDirectBufferPooled() {
        return pool.isDirectBufferPooled();
    }
}
