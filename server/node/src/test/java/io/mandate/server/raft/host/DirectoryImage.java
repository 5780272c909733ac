package io.mandate.server.raft.host;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The files of a data directory at one moment, and all the ways in which one of them can be damaged. */
final class DirectoryImage {
    /** What happens to a file, at a position. */
    enum Kind {
        /** One bit of the byte changes. */
        FLIPPED,
        /** The file ends before the byte. */
        CUT,
        /** The file keeps its length, and has zeros from the byte on. */
        ZEROED,
        MISSING
    }

    record Damage(String file, Kind kind, int position) {}

    /** By path within the directory. */
    private final Map<String, byte[]> files;

    private DirectoryImage(Map<String, byte[]> files) {
        this.files = files;
    }

    /** Leaves out the empty file {@code lock}, because closing it would release the lock of a node in this JVM. */
    static DirectoryImage of(Path directory) throws IOException {
        Map<String, byte[]> files = new TreeMap<>();
        for (Path file : filesIn(directory)) {
            files.put(directory.relativize(file).toString(), Files.readAllBytes(file));
        }
        return new DirectoryImage(files);
    }

    /** The files of a running node; empty if it has changed one while they were read. */
    static Optional<DirectoryImage> ifStill(Path directory) throws IOException {
        try {
            DirectoryImage first = of(directory);
            boolean finished = first.names().stream().allMatch(name -> name.matches("[^.]*(\\.log)?"));
            return Optional.of(first).filter(image -> finished).filter(of(directory)::hasSameFilesAs);
        } catch (NoSuchFileException | UncheckedIOException renamed) {
            return Optional.empty();
        }
    }

    private static List<Path> filesIn(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(file -> Files.isRegularFile(file) && !file.endsWith("lock"))
                    .toList();
        }
    }

    Set<String> names() {
        return files.keySet();
    }

    byte[] content(String file) {
        return Objects.requireNonNull(files.get(file));
    }

    private boolean hasSameFilesAs(DirectoryImage other) {
        return names().equals(other.names())
                && names().stream().allMatch(name -> Arrays.equals(content(name), other.content(name)));
    }

    List<Damage> allDamage() {
        return names().stream().flatMap(this::allDamage).toList();
    }

    /** Zeros from a byte that is zero already are the case of the next byte. */
    private Stream<Damage> allDamage(String file) {
        byte[] bytes = content(file);
        return Stream.concat(
                Stream.of(new Damage(file, Kind.MISSING, 0)),
                IntStream.range(0, bytes.length)
                        .boxed()
                        .flatMap(at -> Stream.of(Kind.FLIPPED, Kind.CUT, Kind.ZEROED)
                                .filter(kind -> kind != Kind.ZEROED || bytes[at] != 0)
                                .map(kind -> new Damage(file, kind, at))));
    }

    /** The content of the damaged file; empty if it is missing. */
    Optional<byte[]> after(Damage damage) {
        byte[] bytes = content(damage.file()).clone();
        int at = damage.position();
        return switch (damage.kind()) {
            case FLIPPED -> {
                bytes[at] ^= (byte) (1 << (at % Byte.SIZE));
                yield Optional.of(bytes);
            }
            case CUT -> Optional.of(Arrays.copyOf(bytes, at));
            case ZEROED -> Optional.of(Arrays.copyOf(Arrays.copyOf(bytes, at), bytes.length));
            case MISSING -> Optional.empty();
        };
    }

    DirectoryImage with(Damage damage) {
        Map<String, byte[]> damaged = new TreeMap<>(files);
        damaged.compute(damage.file(), (name, whole) -> after(damage).orElse(null));
        return new DirectoryImage(damaged);
    }

    /** Replaces all files of a directory. */
    void writeTo(Path directory) throws IOException {
        for (Path file : filesIn(directory)) {
            Files.delete(file);
        }
        for (String name : names()) {
            Path file = directory.resolve(name);
            Path parent = Objects.requireNonNull(file.getParent());
            if (!Files.isDirectory(parent)) {
                Files.createDirectories(parent);
            }
            Files.write(file, content(name));
        }
    }
}
