package io.mandate.formats.files;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** Copies, packs and deletes directories with all their files. */
public final class FileTrees {
    private static final int BLOCK_BYTES = 1 << 16;

    private FileTrees() {}

    /** The files below a directory, relative to it, in the order of their names. */
    public static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> tree = Files.walk(directory)) {
            return tree.filter(Files::isRegularFile)
                    .map(directory::relativize)
                    .sorted()
                    .toList();
        }
    }

    public static void copy(Path from, Path to) throws IOException {
        for (Path file : files(from)) {
            Files.copy(from.resolve(file), withParents(to.resolve(file)));
        }
    }

    public static void zip(Path directory, Path archive) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(archive))) {
            zip.setLevel(Deflater.BEST_COMPRESSION);
            for (Path file : files(directory)) {
                zip.putNextEntry(new ZipEntry(file.toString()));
                Files.copy(directory.resolve(file), zip);
            }
        }
    }

    /** Blocks of zeros become holes, because most of a preallocated log segment is zeros. */
    public static void unzip(Path archive, Path directory) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(archive))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                writeSparse(zip, withParents(directory.resolve(entry.getName())));
            }
        }
    }

    private static void writeSparse(InputStream content, Path target) throws IOException {
        byte[] zeros = new byte[BLOCK_BYTES];
        byte[] block = new byte[BLOCK_BYTES];
        try (RandomAccessFile file = new RandomAccessFile(target.toFile(), "rw")) {
            long length = 0;
            int read;
            while ((read = content.readNBytes(block, 0, BLOCK_BYTES)) > 0) {
                if (!Arrays.equals(block, 0, read, zeros, 0, read)) {
                    file.seek(length);
                    file.write(block, 0, read);
                }
                length += read;
            }
            file.setLength(length);
        }
    }

    private static Path withParents(Path file) throws IOException {
        Files.createDirectories(file.resolveSibling(""));
        return file;
    }

    public static void delete(Path directory) throws IOException {
        try (Stream<Path> tree = Files.walk(directory)) {
            for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
