package io.mandate.verify.simulation.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;

/** An open file, or a directory that is open for fsync. Remains usable after its name was deleted. */
final class DiskChannel extends FileChannel {
    private final SimulatedDisk disk;
    private final FileContent content;
    private final Runnable force;
    private int position;

    /** @param force makes durable what is open */
    DiskChannel(SimulatedDisk disk, FileContent content, Runnable force) {
        this.disk = disk;
        this.content = content;
        this.force = force;
    }

    @Override
    public int read(ByteBuffer to) {
        int count = read(to, position);
        position += Math.max(0, count);
        return count;
    }

    @Override
    public int read(ByteBuffer to, long at) {
        disk.step();
        int count = disk.read(content, to, at);
        return count == 0 ? -1 : count;
    }

    @Override
    public int write(ByteBuffer from) throws IOException {
        disk.change();
        int count = from.remaining();
        content.write(from, position);
        position += count;
        return count;
    }

    @Override
    public long size() {
        disk.step();
        return content.size();
    }

    @Override
    public void force(boolean metaData) throws IOException {
        disk.change();
        force.run();
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
        disk.change();
        content.truncate((int) size);
        return this;
    }

    @Override
    protected void implCloseChannel() {
        // The content is garbage once no name and no channel refers to it.
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public FileChannel position(long newPosition) {
        position = (int) newPosition;
        return this;
    }

    @Override
    public long read(ByteBuffer[] to, int offset, int length) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long write(ByteBuffer[] from, int offset, int length) {
        throw new UnsupportedOperationException();
    }

    @Override
    public int write(ByteBuffer from, long at) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long transferTo(long at, long count, WritableByteChannel target) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long at, long count) {
        throw new UnsupportedOperationException();
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long at, long size) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileLock lock(long at, long size, boolean shared) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileLock tryLock(long at, long size, boolean shared) {
        throw new UnsupportedOperationException();
    }
}
