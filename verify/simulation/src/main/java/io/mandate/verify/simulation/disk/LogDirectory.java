package io.mandate.verify.simulation.disk;

import io.mandate.server.log.LogDisk;
import io.mandate.server.log.LogFile;
import io.mandate.verify.simulation.disk.SimulatedDisk.RegularFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.List;

/** A directory of a simulated disk that has the log of a node. */
public final class LogDirectory implements LogDisk {
    private final SimulatedDisk disk;
    private final String directory;
    private final Runnable beforeForce;

    /** @param beforeForce runs before each force of a file: the caller's time passes in it */
    public LogDirectory(SimulatedDisk disk, String directory, Runnable beforeForce) {
        this.disk = disk;
        this.directory = directory;
        this.beforeForce = beforeForce;
    }

    private String path(String name) {
        return directory + "/" + name;
    }

    @Override
    public List<String> names() {
        return disk.within(directory).keySet().stream()
                .map(path -> path.substring(directory.length() + 1))
                .toList();
    }

    @Override
    public LogFile create(String name) throws IOException {
        disk.step();
        FileContent content = new FileContent();
        if (disk.nodes.putIfAbsent(path(name), new RegularFile(content)) != null) {
            throw new FileAlreadyExistsException(path(name));
        }
        return new OpenFile(content);
    }

    @Override
    public LogFile open(String name) throws IOException {
        disk.step();
        if (disk.nodes.get(path(name)) instanceof RegularFile file) {
            return new OpenFile(file.content());
        }
        throw new NoSuchFileException(path(name));
    }

    @Override
    public void delete(String name) {
        disk.step();
        disk.remove(path(name));
    }

    @Override
    public void force() {
        disk.step();
        disk.forceNames(directory);
    }

    @Override
    public String toString() {
        return directory;
    }

    private final class OpenFile implements LogFile {
        private final FileContent content;

        OpenFile(FileContent content) {
            this.content = content;
        }

        @Override
        public long size() {
            return content.size();
        }

        @Override
        public void write(ByteBuffer bytes, long position) throws IOException {
            disk.change();
            content.write(bytes, (int) position);
        }

        @Override
        public void read(ByteBuffer into, long position) {
            disk.read(content, into, position);
        }

        @Override
        public void force() throws IOException {
            beforeForce.run();
            disk.change();
            content.force();
        }

        @Override
        public void truncate(long size) throws IOException {
            disk.change();
            content.truncate((int) size);
        }

        @Override
        public void close() {
            // The content is garbage once no name and no file refers to it.
        }
    }
}
