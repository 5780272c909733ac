package io.mandate.verify.simulation.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A local POSIX file system in memory: files with several names, atomic links and renames, directories. The action of
 * {@link #beforeEachCall} runs before each call. It may use this file system too, as other processes do between two
 * calls of one. The power can fail. Only what file guards and nodes use is implemented. Confined to one thread.
 */
public final class SimulatedDisk extends FileSystem {
    /** A file or directory. */
    sealed interface Node {}

    record Directory() implements Node {}

    /** A content can have several names. */
    record RegularFile(FileContent content) implements Node {}

    /** Lets a change of a file fail. */
    public interface Failure {
        void check() throws IOException;
    }

    /** By path, sorted. */
    final SortedMap<String, Node> nodes = new TreeMap<>();

    /** The files whose names are durable, by path. */
    private final SortedMap<String, Node> durable = new TreeMap<>();

    private final DiskProvider provider = new DiskProvider(this);
    private Runnable beforeEachCall = () -> {};
    private Failure beforeEachChange = () -> {};
    private boolean readsAsWritten;
    /** Deleted files by name, for {@link #linkWithoutComparing}; null without it. */
    private @Nullable Map<String, Node> deleted;

    /** Creates a disk with only the root directory. */
    public SimulatedDisk() {
        nodes.put("/", new Directory());
    }

    /** Sets the action that runs before each call. If it throws, the caller gets the exception instead of the call. */
    public void beforeEachCall(Runnable step) {
        beforeEachCall = step;
    }

    /** Sets what is asked before each write, truncation and fsync of a file. */
    public void beforeEachChange(Failure failure) {
        beforeEachChange = failure;
    }

    /** Lets a checker read what was written, whichever bits have flipped since. */
    public <T> T asWritten(Supplier<T> reader) {
        readsAsWritten = true;
        try {
            return reader.get();
        } finally {
            readsAsWritten = false;
        }
    }

    int read(FileContent content, ByteBuffer into, long position) {
        return content.read(into, (int) position, readsAsWritten);
    }

    /**
     * Plants a fault: from now on, a link replaces an existing name, and restores a deleted file. So comparison and
     * write are two steps.
     */
    public void linkWithoutComparing() {
        deleted = new HashMap<>();
    }

    boolean linksCompare() {
        return deleted == null;
    }

    /** The file or directory at a path; for links that do not compare, also a deleted one. */
    @Nullable
    Node forLink(String path) {
        Node present = nodes.get(path);
        return present == null && deleted != null ? deleted.get(path) : present;
    }

    void remove(String path) {
        Node removed = nodes.remove(path);
        if (deleted != null && removed != null) {
            deleted.put(path, removed);
        }
    }

    /** The names in a directory are as durable as they are now. */
    void forceNames(String directory) {
        within(directory, durable).clear();
        durable.putAll(within(directory, nodes));
    }

    /**
     * Leaves what a power failure leaves: each file is as it was when it was last forced, or has some of what was
     * written since; each name is there if it was when its directory was last forced, or if it is now.
     */
    public void powerFailed(RandomGenerator random) {
        SortedMap<String, Node> all = new TreeMap<>(durable);
        all.putAll(nodes);
        for (String path : all.keySet()) {
            if (all.get(path) instanceof RegularFile && random.nextBoolean()) {
                Node forced = durable.get(path);
                if (forced == null) {
                    nodes.remove(path);
                } else {
                    nodes.put(path, forced);
                }
            }
        }
        durable.clear();
        durable.putAll(nodes);
        for (Node node : nodes.values()) {
            if (node instanceof RegularFile file) {
                file.content().powerFailed(random);
            }
        }
    }

    void step() {
        beforeEachCall.run();
    }

    /** A step that changes a file. */
    void change() throws IOException {
        step();
        beforeEachChange.check();
    }

    @Override
    public Path getPath(String first, String... more) {
        return new DiskPath(this, more.length == 0 ? first : first + "/" + String.join("/", more));
    }

    @Override
    public FileSystemProvider provider() {
        return provider;
    }

    @Override
    public Set<String> supportedFileAttributeViews() {
        return Set.of("basic", "posix");
    }

    @Override
    public boolean isOpen() {
        return true;
    }

    @Override
    public boolean isReadOnly() {
        return false;
    }

    @Override
    public String getSeparator() {
        return "/";
    }

    @Override
    public Iterable<Path> getRootDirectories() {
        return List.of(getPath("/"));
    }

    @Override
    public Iterable<FileStore> getFileStores() {
        return List.of(new DiskStore());
    }

    @Override
    public void close() throws IOException {
        // The disk is in memory.
    }

    @Override
    public PathMatcher getPathMatcher(String syntaxAndPattern) {
        throw new UnsupportedOperationException();
    }

    @Override
    public UserPrincipalLookupService getUserPrincipalLookupService() {
        throw new UnsupportedOperationException();
    }

    @Override
    public WatchService newWatchService() {
        throw new UnsupportedOperationException();
    }

    /** The content of a directory, by path. */
    Map<String, Node> within(String directory) {
        return within(directory, nodes);
    }

    private static Map<String, Node> within(String directory, SortedMap<String, Node> nodes) {
        String prefix = directory.equals("/") ? "/" : directory + "/";
        return nodes.subMap(prefix + '\0', prefix + Character.MAX_VALUE);
    }
}
