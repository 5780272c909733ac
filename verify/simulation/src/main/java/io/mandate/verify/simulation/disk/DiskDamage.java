package io.mandate.verify.simulation.disk;

import io.mandate.verify.simulation.disk.SimulatedDisk.Node;
import io.mandate.verify.simulation.disk.SimulatedDisk.RegularFile;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** What a faulty disk does to files that were durable. The programs that use the disk are not told. */
public final class DiskDamage {
    /** All files of a disk at one moment, as in a snapshot of a volume. */
    public static final class Image {
        private final SortedMap<String, Node> nodes;

        private Image(SortedMap<String, Node> nodes) {
            this.nodes = nodes;
        }
    }

    private final SimulatedDisk disk;

    public DiskDamage(SimulatedDisk disk) {
        this.disk = disk;
    }

    /** The paths of the files that hold anything but zeros. */
    public List<String> files() {
        return disk.nodes.keySet().stream()
                .filter(path -> disk.nodes.get(path) instanceof RegularFile && usedBytes(path) > 0)
                .toList();
    }

    private FileContent content(String file) {
        if (disk.nodes.get(file) instanceof RegularFile found) {
            return found.content();
        }
        throw new IllegalArgumentException(file + " is no file");
    }

    /** The length of a file without the zeros at its end, which a log writes ahead of its records. */
    public int usedBytes(String file) {
        return content(file).usedBytes();
    }

    /** Flips a bit; {@code whenRead} runs when it is read for the first time. */
    public void flip(String file, int position, int bit, Runnable whenRead) {
        content(file).flip(position, bit, whenRead);
    }

    /** Whether a file has a flipped bit that was neither overwritten nor cut off since. */
    public boolean hasFlippedBits() {
        return disk.nodes.values().stream()
                .anyMatch(node ->
                        node instanceof RegularFile file && file.content().hasFlippedBits());
    }

    /** Cuts a file off at a position; or, if {@code zeroed}, leaves it its length and zeros from there on. */
    public void loseTail(String file, int position, boolean zeroed) {
        content(file).loseTail(position, zeroed);
    }

    public void lose(String file) {
        disk.remove(file);
        disk.forceNames("/");
    }

    public Image image() {
        return new Image(copy(disk.nodes));
    }

    public void goBackTo(Image image) {
        disk.nodes.clear();
        disk.nodes.putAll(copy(image.nodes));
        disk.forceNames("/");
    }

    private static SortedMap<String, Node> copy(SortedMap<String, Node> nodes) {
        SortedMap<String, Node> copy = new TreeMap<>(nodes);
        copy.replaceAll((path, node) -> node instanceof RegularFile file
                ? new RegularFile(file.content().copy())
                : node);
        return copy;
    }
}
