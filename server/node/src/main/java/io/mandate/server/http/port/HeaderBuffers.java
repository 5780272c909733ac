package io.mandate.server.http.port;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;

/**
 * A buffer allocator that puts HTTP/2 headers on the heap and message payloads in the pool of direct memory.
 * {@link SmallWrites} copies headers at once, so pooling them would only cost time. Payloads may wait for a slow
 * client, and are accounted as direct memory. They are told apart by the maximum capacity, which gRPC passes only for
 * payloads. Thread-safe.
 */
final class HeaderBuffers extends AbstractByteBufAllocator {
    /**
     * Buffers requested with up to this size are on the heap. It is enough for a frame's header or the compressed
     * headers of an answer, and a buffer grows if it must.
     */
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
