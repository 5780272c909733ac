package io.mandate.verify.nemesis.cluster;

import static io.mandate.verify.nemesis.rig.Programs.attempt;
import static io.mandate.verify.nemesis.rig.Programs.run;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** An ext4 file system of its own on a loop device, as a node's data directory. */
final class Disk implements AutoCloseable {
    private static final String SIZE = "1G";

    private final Path image;
    private final Path root;
    private final Path savedImage;
    private boolean attached;

    Disk(Path image, Path root) {
        this.image = image;
        this.root = root;
        this.savedImage = Path.of(image + ".saved");
        format();
    }

    private void format() {
        run("truncate", "--size", SIZE, image);
        run("mkfs.ext4", "-q", "-F", "-m", "0", "-E", "lazy_itable_init=1,lazy_journal_init=1", image);
        attach();
    }

    void attach() {
        run("mkdir", "-p", root);
        run("mount", "-o", "loop,noinit_itable", image, root);
        attached = true;
    }

    /** Leaves an empty directory in its place. No process may use the disk. */
    void detach() {
        run("umount", root);
        attached = false;
    }

    /** Copies the disk at one moment, as a snapshot of a volume does. The node may run. */
    void saveImage() {
        freeze();
        run("cp", "--sparse=always", image, savedImage);
        thaw();
    }

    /** No process may use the disk. */
    void restoreImage() {
        detach();
        run("mv", savedImage, image);
        attach();
    }

    /** Every write and fsync waits until {@link #thaw}. */
    void freeze() {
        run("fsfreeze", "--freeze", root);
    }

    void thaw() {
        run("fsfreeze", "--unfreeze", root);
    }

    /** Every call fails from now on, and what was not made durable is lost. */
    void cutOff() {
        run("xfs_io", "-F", "-x", "-c", "shutdown", root);
    }

    /** Replays the journal, as after a boot. No process may use the disk. */
    void remount() {
        detach();
        attach();
    }

    /** Puts an empty disk in its place. No process may use it. */
    void replace() {
        close();
        format();
    }

    /** The call fails when it has taken every block. */
    void fill() {
        attempt("fallocate", "--length", SIZE, root.resolve("filler"));
    }

    void makeRoom() {
        run("rm", root.resolve("filler"));
    }

    /** Flips a bit before the zeros at the end of any file that no repair has put aside, and returns where. */
    String flipBit(RandomGenerator random) {
        try (Stream<Path> tree = Files.walk(root)) {
            List<Path> files = tree.filter(Files::isRegularFile)
                    .filter(file -> !root.relativize(file).toString().startsWith("damaged"))
                    .filter(file -> used(read(file)) > 0)
                    .sorted()
                    .toList();
            Path file = files.get(random.nextInt(files.size()));
            byte[] bytes = read(file);
            int position = random.nextInt(used(bytes));
            bytes[position] ^= (byte) (1 << random.nextInt(Byte.SIZE));
            Files.write(file, bytes);
            run("sync", file);
            return "byte " + position + " of " + root.relativize(file);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static byte[] read(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static int used(byte[] bytes) {
        int used = bytes.length;
        while (used > 0 && bytes[used - 1] == 0) {
            used--;
        }
        return used;
    }

    /** A process that waits for a frozen disk cannot be killed. */
    void thawIfFrozen() {
        if (attached) {
            attempt("fsfreeze", "--unfreeze", root);
        }
    }

    @Override
    public void close() {
        if (attached) {
            detach();
        }
        run("rm", "-f", image, savedImage);
    }
}
